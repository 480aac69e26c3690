import {
  AclResource,
  ContainerModule,
  defineAclResource,
  defineExtension,
  defineRoute,
  HttpRouteContribution,
  json,
  plainText,
  shapes,
} from '@steppe/extension';

const invoice = defineAclResource({
  name: 'invoice',
  capabilities: ['view', 'approve'],
  policies: { read: ['view'], write: ['view', 'approve'] },
});

const approve = defineRoute({
  path: '/v1/acme/invoice/:id/approve',
  methods: ['PUT'],
  summary: 'Approves an invoice.',
  acl: { requires: [invoice.requires('approve', { path: 'id' })], tokenErrors: 'plain' },
  // Both the leader and the agent that forwards the request check the permission.
  answeredBy: { kind: 'leader' },
  handle: ({ path }) => json({ Approved: path['id'] }),
});

const INVOICES = [{ ID: 'acme-1', Paid: false }];

const list = defineRoute({
  path: '/v1/acme/invoices',
  methods: ['GET'],
  summary: 'Lists the invoices that the caller may view.',
  acl: { requires: [], later: 'view on each invoice', strict: true, tokenErrors: 'plain' },
  parameters: (query) => ({ paid: query.get('paid') === 'true' }),
  describes: {
    query: { paid: shapes.FLAG },
    reply: shapes.listOf(shapes.objectOf({ ID: shapes.TEXT, Paid: shapes.FLAG })),
  },
  handle: async (request) => {
    const rows = INVOICES.filter(({ Paid }) => Paid === request.parameters.paid);
    const allowed = await Promise.all(rows.map(({ ID }) => request.allows(invoice.check(ID, 'view'))));
    return json(rows.filter((_, at) => allowed[at]));
  },
});

const read = defineRoute({
  path: '/v1/acme/invoice/:id',
  methods: ['GET'],
  summary: 'Reads an invoice.',
  acl: { requires: [invoice.requires('view', { path: 'id' })], tokenErrors: 'plain' },
  handle: ({ path }) => {
    const found = INVOICES.find(({ ID }) => ID === path['id']);
    return found === undefined ? plainText(404, 'invoice not found') : json(found);
  },
});

export default defineExtension({
  setup: () =>
    new ContainerModule(({ bind }) => {
      bind(AclResource).toConstantValue(invoice);
      bind(HttpRouteContribution).toConstantValue({ routes: [approve, list, read] });
    }),
});
