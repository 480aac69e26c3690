import {
  AclResource,
  ContainerModule,
  defineAclResource,
  defineExtension,
  defineRoute,
  HttpRouteContribution,
  json,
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

export default defineExtension({
  setup: () =>
    new ContainerModule(({ bind }) => {
      bind(AclResource).toConstantValue(invoice);
      bind(HttpRouteContribution).toConstantValue({ routes: [approve] });
    }),
});
