import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { defineRoute, empty, json, plainText, stream, type ApiRequest, type Reply } from '@steppe/agent';
import { HttpRouteContribution } from '@steppe/agent/di';
import { ACL_POLICIES, ACL_TOKENS } from '@steppe/state/internal';
import { ContainerModule } from 'inversify';
import { once } from 'node:events';
import { WebSocket } from 'ws';
import { secretOf } from '../kit/test-agent.js';
import { sampleJob, startSchedulingAgent, uuidOf, type SchedulingAgent } from './scheduling-agent.js';

const SECRET = json('secret');
const DENIED = plainText(403, 'denied');
const secretStream = (): Reply => stream('text/plain', async (sink) => void sink.write(Buffer.from('secret\n')));
const HANDLERS: Readonly<Record<string, (request: ApiRequest) => Reply | Promise<Reply>>> = {
  forgets: () => SECRET,
  'forgets-empty': () => empty(204),
  'forgets-stream': secretStream,
  'only-resolves': async (request) => (await request.caller()) && SECRET,
  'ignores-denial': (request) => request.authorize('Mgmt').then(secretStream, secretStream),
  demands: (request) => request.authorize('AgentRead').then(secretStream),
  asks: async (request) => ((await request.allows('AgentRead')) ? SECRET : DENIED),
  filters: async (request) => ((await request.permissions()).allowAgentRead() ? SECRET : DENIED),
  fails: () => plainText(404, 'nothing'),
};
const routes = Object.entries(HANDLERS).map(([name, handle]) =>
  defineRoute({
    path: `/v1/acme/${name}`,
    methods: ['GET'],
    summary: 'Checks late.',
    webSocket: name === 'forgets-stream',
    acl: { requires: [], later: 'AgentRead', tokenErrors: 'plain' },
    handle,
  }),
);

const READS = 'policy = "read"\nvariables { path "*" { capabilities = ["read", "list"] } }';
const BOTH = `namespace "default" { ${READS} }\nnamespace "team" { ${READS} }`;

let agent: SchedulingAgent;
beforeAll(async () => {
  agent = await startSchedulingAgent({
    tokens: { reader: 'agent { policy = "read" }', 'job-reader': 'namespace "default" { policy = "read" }' },
    modules: [new ContainerModule(({ bind }) => void bind(HttpRouteContribution).toConstantValue({ routes }))],
  });
  await agent.put('/v1/namespace', { Name: 'team' }, 'root');
  await agent.put('/v1/var/hidden', { Items: { key: 'hidden' } }, 'root');
  await agent.put('/v1/jobs', { Job: sampleJob('hidden') }, 'root');
});
afterAll(() => agent.stop());

describe('a handler that decides by itself', () => {
  test.each(['forgets', 'forgets-empty', 'forgets-stream', 'only-resolves', 'ignores-denial'])(
    'cannot succeed without a check: %s',
    async (name) => {
      const { status, headers, text } = await agent.request(`/v1/acme/${name}`, { token: 'reader' });
      expect([status, headers.get('x-steppe-error')]).toEqual([500, 'PERMISSION_UNCHECKED']);
      expect(text).toContain(`/v1/acme/${name}`);
    },
  );

  test.each(['demands', 'asks', 'filters'])('answers after a check: %s', async (name) => {
    expect((await agent.request(`/v1/acme/${name}`, { token: 'reader' })).text).toContain('secret');
    expect((await agent.request(`/v1/acme/${name}`)).status).toBe(403);
  });

  test('may fail without a check', async () => {
    expect((await agent.request('/v1/acme/fails')).status).toBe(404);
  });

  test('cannot send on a WebSocket without a check', async () => {
    const socket = new WebSocket(`${agent.url}/v1/acme/forgets-stream`);
    const messages: unknown[] = [];
    socket.on('message', (message) => messages.push(message));
    const [code] = await once(socket, 'close');
    expect([code, messages]).toEqual([1_011, []]);
  });
});

describe('a blocking query answers with the rights of that moment', () => {
  let count = 0;

  /** Starts a query with a new token, and revokes rights just before its wait ends, which no periodic check can notice. */
  async function revokedWhileWaiting(path: string, revocation: 'policy' | 'token', Type = 'client') {
    const name = `waiter-${(count += 1)}`;
    await agent.put(`/v1/acl/policy/${name}`, { Name: name, Rules: BOTH }, 'root');
    await agent.put('/v1/acl/policy/narrow', { Name: 'narrow', Rules: `namespace "team" { ${READS} }` }, 'root');
    const made = await agent.put('/v1/acl/token', { Type, Policies: Type === 'client' ? [name] : [] }, 'root');
    const { AccessorID, SecretID } = made.json() as Record<string, string>;
    const { state } = agent;
    const waitBeyond = state.waitBeyond.bind(state);
    const { index } = state;
    state.waitBeyond = async (...call) => {
      // Other services wait for the state too, but not as long.
      if (call[1] !== index || call[2].timeoutMs < 60_000) return waitBeyond(...call);
      state.waitBeyond = waitBeyond;
      await state.transact((tx) => {
        const narrow = tx.get(ACL_POLICIES, 'narrow');
        if (revocation === 'token') tx.delete(ACL_TOKENS, AccessorID ?? '');
        else if (narrow !== undefined) tx.put(ACL_POLICIES, { ...narrow, name });
      });
      return true;
    };
    return agent.request(`${path}${path.includes('?') ? '&' : '?'}index=${index}`, { token: SecretID ?? '' });
  }

  test.each(['/v1/job/hidden', '/v1/jobs', '/v1/var/hidden', '/v1/services', '/v1/namespace/default'])(
    '%s is denied after a change of the policy',
    async (path) => {
      expect((await revokedWhileWaiting(path, 'policy')).status).toBe(403);
    },
  );

  test.each(['/v1/jobs?namespace=*', '/v1/evaluations?namespace=*', '/v1/vars?namespace=*', '/v1/vars'])(
    '%s is filtered by the new policy',
    async (path) => {
      expect((await agent.request(path, { token: 'root' })).text).toContain('hidden');
      expect(await revokedWhileWaiting(path, 'policy')).toMatchObject({ status: 200, text: '[]' });
    },
  );

  test('an error does not tell what is missing', async () => {
    expect((await revokedWhileWaiting('/v1/job/missing', 'policy')).status).toBe(403);
  });

  test.each(['/v1/jobs/health', '/v1/job/hidden/health'])('%s is denied to a deleted token', async (path) => {
    const made = await agent.put('/v1/acl/token', { Type: 'management' }, 'root');
    const { AccessorID = '', SecretID = '' } = made.json() as Record<string, string>;
    const { headers } = await agent.request(path, { token: SecretID });
    const waiting = agent.request(`${path}?index=${Number(headers.get('x-nomad-index')) + 1_000}`, { token: SecretID });
    await agent.request(path, { token: SecretID });
    await agent.state.transact((tx) => tx.delete(ACL_TOKENS, AccessorID));
    expect((await waiting).status).toBe(403);
  });

  test('every guarded route that blocks denies a deleted token', async () => {
    const blocking = agent.agent.routes.filter(
      ({ describes, methods }) => describes?.blocks === true && methods.includes('GET'),
    );
    const answered: string[] = [];
    // The health of jobs waits for its cache instead of the state, and has a test of its own.
    for (const { path } of blocking.filter((route) => !route.path.endsWith('/health'))) {
      const url = path.replace(':accessor', secretOf('accessor of reader')).replace(/:\w+\+?/g, uuidOf(1));
      const { status } = await revokedWhileWaiting(`${url}?type=csi`, 'token', 'management');
      if (status !== 403) answered.push(`${path}: ${status}`);
    }
    expect(blocking.length).toBeGreaterThan(40);
    // This list needs no token.
    expect(answered).toEqual(['/v1/acl/auth-methods: 200']);
  });
});

test('allocations whose evaluation is gone need the right in their own namespace', async () => {
  await agent.placeAllocation({ id: uuidOf(5), evalId: uuidOf(6), jobId: 'web', namespace: 'team' });
  const path = `/v1/evaluation/${uuidOf(6)}/allocations`;
  expect((await agent.request(path, { token: 'job-reader' })).status).toBe(403);
  expect(await agent.get(path, 'root')).toHaveLength(1);
});
