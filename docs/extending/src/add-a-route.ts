import { ContainerModule, defineRoute, HttpRouteContribution, json, provide, shapes } from '@steppe/extension';

/** `GET /v1/acme/greeting?name=…`, with the same checks, encodings and errors as the built-in routes. */
class GreetingRoutes implements HttpRouteContribution {
  readonly routes = [
    defineRoute({
      path: '/v1/acme/greeting',
      methods: ['GET'],
      summary: 'Returns a greeting.',
      // For `/v1/openapi.json`.
      describes: { query: { name: shapes.TEXT }, reply: shapes.objectOf({ Greeting: shapes.TEXT }) },
      // With ACLs enabled, callers need permission to read agents. `undefined` would make the route public.
      acl: { requires: ['AgentRead'], tokenErrors: 'plain' },
      parameters: (query) => ({ name: query.get('name') || 'world' }),
      handle: ({ parameters }) => json({ Greeting: `Hello, ${parameters.name}!` }),
    }),
  ];
}

export const greetingModule = new ContainerModule(({ bind }) => {
  provide(bind(HttpRouteContribution), {}, () => new GreetingRoutes());
});
