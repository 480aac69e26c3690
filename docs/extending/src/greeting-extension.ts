import { ContainerModule, defineExtension, defineRoute, HttpRouteContribution, json } from '@steppe/extension';
import * as v from 'valibot';

export default defineExtension({
  config: v.strictObject({ greeting: v.optional(v.string(), 'Hello') }),
  setup: ({ config }) =>
    new ContainerModule(({ bind }) => {
      const route = defineRoute({
        path: '/v1/acme/hello',
        methods: ['GET'],
        summary: 'Greets the caller.',
        acl: { requires: ['AgentRead'], tokenErrors: 'plain' },
        handle: () => json({ Greeting: config.greeting }),
      });
      bind(HttpRouteContribution).toConstantValue({ routes: [route] });
    }),
});
