import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { SPEC_TOKENS, startDevAgent, type TestAgent } from '../kit/test-agent.js';

const TOKENS = {
  ...SPEC_TOKENS,
  'key-reader': 'operator { capabilities = ["keyring-read"] }',
  'key-rotator': 'operator { capabilities = ["keyring-rotate"] }',
};

let agent: TestAgent;
beforeAll(async () => {
  agent = await startDevAgent({ tokens: TOKENS });
});
afterAll(() => agent.stop());

const ownRpc = async (): Promise<string> => {
  const [server] = (await agent.request('/v1/agent/servers', { token: 'root' })).json() as string[];
  return server ?? '';
};

describe('permissions with ACLs on', () => {
  type Row = readonly [
    method: string,
    path: string,
    body: string | undefined,
    statuses: Readonly<Record<string, number>>,
  ];
  const config = '{"num_schedulers":1,"enabled_schedulers":["_core","batch"]}';
  const rows: readonly Row[] = [
    ['GET', '/v1/agent/members', undefined, { '': 403, 'agent-write': 403, 'node-read': 200, root: 200 }],
    ['GET', '/v1/agent/self', undefined, { '': 403, 'node-write': 403, 'agent-write': 200, root: 200 }],
    ['GET', '/v1/agent/servers', undefined, { '': 403, 'node-read': 403, 'agent-read': 200, root: 200 }],
    ['PUT', '/v1/agent/force-leave?node=foo', undefined, { '': 403, 'node-read': 403, 'agent-write': 200, root: 200 }],
    ['GET', '/v1/agent/host', undefined, { '': 403, unrelated: 403, 'agent-read': 200, root: 200 }],
    ['GET', '/v1/agent/monitor/export?on_disk=true', undefined, { '': 403, unrelated: 403, 'agent-read': 400 }],
    ['GET', '/v1/agent/pprof/cmdline', undefined, { '': 403, 'agent-read': 403, 'agent-write': 200, root: 200 }],
    ['GET', '/v1/agent/pprof/heapsnapshot', undefined, { '': 403, 'agent-write': 403, root: 200 }],
    ['GET', '/v1/agent/schedulers', undefined, { '': 403, 'node-write': 403, 'agent-read': 200, root: 200 }],
    ['GET', '/v1/agent/schedulers/config', undefined, { '': 403, 'node-write': 403, 'agent-read': 200, root: 200 }],
    [
      'PUT',
      '/v1/agent/schedulers/config',
      config,
      { '': 403, 'node-write': 403, 'agent-read': 403, 'agent-write': 200 },
    ],
    ['PUT', '/v1/agent/schedulers/config', '{"num_schedulers":-1}', { 'node-write': 403, 'agent-write': 400 }],
    ['PUT', '/v1/agent/reload', undefined, { '': 403, 'node-write': 403, 'agent-read': 403, 'agent-write': 200 }],
    ['GET', '/v1/agent/log-level', undefined, { '': 403, 'node-read': 403, 'agent-read': 200, root: 200 }],
    [
      'PUT',
      '/v1/agent/log-level',
      '{"Logger":"none","Level":"debug","TTL":"1s"}',
      { '': 403, 'node-write': 403, 'agent-read': 403, 'agent-write': 200 },
    ],
    ['GET', '/v1/agent/keyring/list', undefined, { '': 403, 'agent-read': 403, 'agent-write': 500, root: 500 }],
    ['GET', '/v1/operator/keyring/keys', undefined, { '': 403, 'agent-write': 403, 'key-reader': 200, root: 200 }],
    ['PUT', '/v1/operator/keyring/rotate', undefined, { '': 403, 'key-reader': 403, 'key-rotator': 200 }],
    ['GET', '/v1/metrics', undefined, { '': 403, unrelated: 403, 'agent-read': 200 }],
    ['GET', '/v1/operator/snapshot', undefined, { '': 403, 'agent-write': 403, root: 200 }],
    ['PUT', '/v1/operator/snapshot', 'hello', { '': 403, 'agent-write': 403, root: 400 }],
    ['GET', '/v1/operator/raft/configuration', undefined, { '': 403, 'agent-write': 403, root: 200 }],
    ['GET', '/v1/nodes', undefined, { '': 403, 'agent-write': 403, 'node-read': 200, root: 200 }],
    [
      'PUT',
      '/v1/node/none/eligibility',
      '{"Eligibility":"eligible"}',
      { '': 403, 'node-read': 403, 'node-write': 404 },
    ],
    ['PUT', '/v1/node/none/drain', '{}', { '': 403, 'node-read': 403, 'node-write': 404 }],
  ];
  const cases = rows.flatMap(([method, path, body, statuses]) =>
    Object.entries(statuses).map(([token, status]) => ({ method, path, body, token, status })),
  );

  test.each(cases)('$method $path as "$token" is $status', async ({ method, path, body, token, status }) => {
    const reply = await agent.request(path, {
      method,
      ...(body === undefined ? {} : { body }),
      ...(token === '' ? {} : { token }),
    });
    expect(reply.status).toBe(status);
    if (status === 403) expect(reply.text).toBe('Permission denied');
  });

  test.each([
    ['', 403],
    ['node-read', 403],
    ['agent-write', 200],
    ['root', 200],
  ])('PUT /v1/agent/servers with its own address as "%s" is %i', async (token, status) => {
    const address = encodeURIComponent(await ownRpc());
    const reply = await agent.request(`/v1/agent/servers?address=${address}`, {
      method: 'PUT',
      ...(token === '' ? {} : { token }),
    });
    expect(reply).toMatchObject({ status, text: status === 200 ? '' : 'Permission denied' });
  });
});

describe('invalid credentials', () => {
  const explained = 'ACL token not found or invalid workload identity: ';
  test.each([
    ['/v1/agent/self', 'unknown', 'Permission denied'],
    ['/v1/agent/self', 'expired', `${explained}ACL token expired`],
    ['/v1/agent/self', 'garbage', `${explained}failed to parse signed token: not a UUID and not a signed token`],
    ['/v1/agent/schedulers', 'unknown', 'Permission denied'],
    ['/v1/agent/schedulers', 'expired', 'ACL token expired'],
    ['/v1/agent/schedulers', 'garbage', 'failed to parse signed token: not a UUID and not a signed token'],
    ['/v1/agent/members', 'expired', 'Permission denied'],
    ['/v1/agent/pprof/heap', 'garbage', 'Permission denied'],
    ['/v1/agent/monitor', 'unknown', 'Permission denied'],
    ['/v1/agent/monitor', 'expired', 'Permission denied'],
    ['/v1/agent/servers', 'expired', 'ACL token expired'],
  ])('GET %s with the token "%s" gives 403', async (path, token, text) => {
    expect(await agent.request(path, { token })).toMatchObject({ status: 403, text });
  });

  test.each(['/v1/agent/health', '/v1/status/leader', '/v1/status/peers', '/v1/regions'])(
    '%s ignores them',
    async (path) => {
      expect((await agent.request(path, { token: 'garbage' })).status).toBe(200);
      expect((await agent.request(path)).status).toBe(200);
    },
  );
});

describe('joining without permission', () => {
  const joinTwice = async (asked: TestAgent, token?: string) => {
    const { Members } = (await asked.request('/v1/agent/members', { token: 'root' })).json() as {
      Members: { Addr: string; Port: number }[];
    };
    const own = `${Members[0]?.Addr}:${Members[0]?.Port}`;
    const credential = token === undefined ? {} : { token };
    return asked.request(`/v1/agent/join?address=${own}&address=${own}`, { method: 'PUT', ...credential });
  };

  test('is rejected', async () => {
    expect(await joinTwice(agent)).toMatchObject({ status: 403, text: 'Permission denied' });
    expect(await joinTwice(agent, 'agent-read')).toMatchObject({ status: 403, text: 'Permission denied' });
    expect((await joinTwice(agent, 'agent-write')).json()).toEqual({ error: '', num_joined: 2, warning: '' });
  });

  test('works with a warning if the configuration allows it', async () => {
    const lenient = await startDevAgent({ tokens: SPEC_TOKENS, settings: { server: { allowAnonymousJoin: true } } });
    expect((await joinTwice(lenient)).json()).toEqual({
      error: '',
      num_joined: 2,
      warning: 'anonymous server join is deprecated and will be removed in a future version of Nomad',
    });
    expect((await joinTwice(lenient, 'agent-write')).json()).toMatchObject({ warning: '' });
    await lenient.stop();
  });
});

test('health checks need no token with ACLs on', async () => {
  const reply = await agent.request('/v1/agent/health');
  expect(reply.text).toBe('{"client":{"message":"ok","ok":true},"server":{"message":"ok","ok":true}}');
});

test('every operation that changes something requires a permission', () => {
  const open = agent.agent.routes.filter(
    ({ acl, methods }) =>
      acl === undefined && methods !== 'any' && methods.some((method) => method !== 'GET' && method !== 'HEAD'),
  );
  expect(open.map(({ path }) => path).toSorted()).toEqual(
    [
      // The first caller, or one who can write a file on the server, becomes the administrator.
      '/v1/acl/bootstrap',
      // These check the caller themselves, because every caller has some rights there.
      '/v1/acl/token/onetime',
      '/v1/acl/token/onetime/exchange',
      // The identity provider vouches for the caller.
      '/v1/acl/login',
      '/v1/acl/oidc/auth-url',
      '/v1/acl/oidc/complete-auth',
      // The body has the credential: a join token, the secret of a node, or a signature with a certificate's key.
      '/v1/steppe/admission',
      '/v1/join/enroll',
      '/v1/join/renew',
      // These change nothing: their object is missing or not supported.
      '/v1/acl/policy/',
      '/v1/acl/role/',
      '/v1/acl/token/',
      '/v1/acl/auth-method',
      '/v1/acl/auth-method/',
      '/v1/acl/auth-method/*',
      '/v1/acl/auth-methods',
      '/v1/acl/binding-rule',
      '/v1/acl/binding-rule/',
      '/v1/acl/binding-rule/*',
      '/v1/acl/binding-rules',
      '/v1/acl/identity/client-introduction-token',
      '/v1/acl/login',
      '/v1/acl/oidc/*',
    ].toSorted(),
  );
});
