import { ContainerModule, defineExtension, defineRoute, defineTable, empty, json, shapes } from '@steppe/extension';
import { HttpRouteContribution, StateStore, StateTable, type RowIndexes } from '@steppe/extension';

type Note = RowIndexes & { readonly id: string; readonly text: string };
export const NOTES = defineTable<Note>({ name: 'acme_notes', key: ({ id }) => id });
const textsOf = (notes: readonly Note[]) => Object.fromEntries(notes.map(({ id, text }) => [id, text]));

const routesOf = (state: () => StateStore) => [
  defineRoute({
    path: '/v1/acme/note/:id',
    methods: ['PUT'],
    summary: 'Stores a note.',
    acl: { requires: ['OperatorWrite'], tokenErrors: 'plain' },
    answeredBy: { kind: 'only-leader' },
    describes: { body: shapes.objectOf({ Text: shapes.TEXT }) },
    handle: async (request) => {
      const { Text } = await request.json();
      await state().transact((tx) => tx.put(NOTES, { id: request.path['id'] ?? '', text: Text }));
      return empty();
    },
  }),
  defineRoute({
    path: '/v1/acme/notes',
    methods: ['GET'],
    summary: 'Lists the notes.',
    acl: { requires: ['OperatorRead'], tokenErrors: 'plain' },
    answeredBy: { kind: 'leader' },
    describes: { reply: shapes.mapOf(shapes.TEXT) },
    handle: () => json(textsOf(state().snapshot().rows(NOTES))),
  }),
];

export default defineExtension({
  setup: () =>
    new ContainerModule(({ bind }) => {
      bind(StateTable).toConstantValue(NOTES);
      // A worker has no store. It needs the routes to forward them, and never calls their handlers.
      bind(HttpRouteContribution).toDynamicValue((context) => ({ routes: routesOf(() => context.get(StateStore)) }));
    }),
});
