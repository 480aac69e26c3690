import type { HttpRouteContribution } from '@steppe/http';
import { defineRoute, empty, json, LEADER_OF_REGION, MANAGEMENT } from '@steppe/http';
import { listOf, named, objectOf, TEXT } from '@steppe/http/schema';
import { discardUnreadableRow, unreadableRows } from '@steppe/region';
import type { StateStore } from '@steppe/state';

const PATH = '/v1/operator/state/unreadable';
const ROW = named('UnreadableRow', objectOf({ Key: TEXT, Reason: TEXT, Table: TEXT }));

/** `/v1/operator/state/unreadable`: stored rows that cannot be decoded. */
export class UnreadableRowsRoutes implements HttpRouteContribution {
  readonly routes;

  constructor({ state }: { readonly state: () => StateStore }) {
    const common = { path: PATH, commonParameters: true, answeredBy: LEADER_OF_REGION, acl: MANAGEMENT } as const;
    this.routes = [
      defineRoute({
        ...common,
        methods: ['GET'],
        summary: 'List the stored rows that cannot be read.',
        describes: { reply: listOf(ROW) },
        handle: () =>
          json(
            unreadableRows(state().snapshot()).map(({ key, reason, table }) => ({
              Key: key,
              Reason: reason,
              Table: table,
            })),
          ),
      }),
      defineRoute({
        ...common,
        methods: ['DELETE'],
        summary: 'Delete a stored row that cannot be read.',
        describes: {
          query: {
            table: { ...TEXT, description: 'Table of the row.' },
            key: { ...TEXT, description: 'Key of the row.' },
          },
        },
        parameters: (query) => ({ table: query.get('table'), key: query.get('key') }),
        handle: async ({ parameters: { table, key } }) => {
          const { index } = await discardUnreadableRow(state(), table, key);
          return empty(200, { 'X-Nomad-Index': `${index}` });
        },
      }),
    ];
  }
}
