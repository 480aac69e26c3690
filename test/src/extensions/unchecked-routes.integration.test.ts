import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { defineRoute, HttpRouteContribution, json, type ApiRequest } from '@steppe/extension';
import { ContainerModule } from 'inversify';
import { startServerAgent, type TestAgent } from '../kit/test-agent.js';

const READS: Readonly<Record<string, (request: ApiRequest) => unknown>> = {
  acl: async (request) => (await request.caller()).acl,
  name: async (request) => (await request.caller()).name,
  token: (request) => request.token,
};
const CASES = Object.keys(READS).flatMap((read) => [`later/${read}`, `filteredBy/${read}`]);

function moduleOf(cases: readonly string[], extra: object = {}): ContainerModule {
  const routes = cases.map((name) => {
    const [member = '', read = ''] = name.split('/');
    return defineRoute({
      path: `/v1/acme/${name}`,
      methods: ['GET'],
      summary: 'Looks at its caller, and checks nothing.',
      acl: { requires: [], [member]: 'AgentRead', tokenErrors: 'plain', ...extra },
      handle: async (request) => {
        await READS[read]?.(request);
        return json('secret');
      },
    });
  });
  return new ContainerModule(({ bind }) => void bind(HttpRouteContribution).toConstantValue({ routes }));
}

let agent: TestAgent;
beforeAll(async () => {
  agent = await startServerAgent({ modules: [moduleOf(CASES)], tokens: {} });
});
afterAll(() => agent.stop());

test.each(CASES)('an anonymous caller gets no data from %s', async (name) => {
  expect(await agent.request(`/v1/acme/${name}`)).toMatchObject({
    status: 500,
    text: expect.stringContaining('must call request.authorize'),
  });
});

test('a route cannot ask for the lenient rule', async () => {
  await expect(startServerAgent({ modules: [moduleOf(['later/acl'], { strict: false })] })).rejects.toThrow(
    'reading the caller is never a check',
  );
});

test('built-in routes that need only a valid caller answer one', async () => {
  const body = JSON.stringify({ Check: 'AgentRead' });
  expect((await agent.request('/v1/acl/explain', { method: 'POST', body })).status).toBe(200);
  expect((await agent.request('/v1/agent/console')).status).toBe(200);
});
