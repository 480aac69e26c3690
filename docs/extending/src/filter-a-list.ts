import * as steppe from '@steppe/extension';

const { defineRoute, json, plainText, shapes } = steppe;
const order = steppe.defineAclResource({ name: 'order', capabilities: ['view'], policies: { read: ['view'] } });
const ORDER = shapes.objectOf({ ID: shapes.TEXT, Paid: shapes.FLAG });
const ORDERS = [{ ID: 'acme-1', Paid: false }];

const list = defineRoute({
  path: '/v1/acme/orders',
  methods: ['GET'],
  summary: 'Lists the orders that the caller may view.',
  acl: { requires: [], later: 'view on each order', tokenErrors: 'plain' },
  parameters: (query) => ({ paid: query.get('paid') === 'true' }),
  describes: { query: { paid: shapes.FLAG }, reply: shapes.listOf(ORDER) },
  handle: async (request) => {
    const rows = ORDERS.filter(({ Paid }) => Paid === request.parameters.paid);
    const allowed = await Promise.all(rows.map(({ ID }) => request.allows(order.check(ID, 'view'))));
    return json(rows.filter((_, at) => allowed[at]));
  },
});

const read = defineRoute({
  path: '/v1/acme/order/:id',
  methods: ['GET'],
  summary: 'Reads an order.',
  acl: { requires: [order.requires('view', { path: 'id' })], tokenErrors: 'plain' },
  handle: ({ path }) => {
    const found = ORDERS.find(({ ID }) => ID === path['id']);
    return found === undefined ? plainText(404, 'order not found') : json(found);
  },
});

export default steppe.defineExtension({
  setup: () =>
    new steppe.ContainerModule(({ bind }) => {
      bind(steppe.AclResource).toConstantValue(order);
      bind(steppe.HttpRouteContribution).toConstantValue({ routes: [list, read] });
    }),
});
