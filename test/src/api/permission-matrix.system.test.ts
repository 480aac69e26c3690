import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { closedPort, eventually } from '@steppe/testing';
import { allows, compileAcl, parsePolicy, type AclCheck } from '@steppe/acl';
import { Query, type AnyHttpRoute, type Requirement } from '@steppe/agent';
import { requirementOf } from '@steppe/http/internal';
import { secretOf, startDevAgent, startServerAgent, startWorkerAgent, type TestAgent } from '../kit/test-agent.js';
import { isOpen } from './open-routes.js';

/** The policies of each token, by its name. */
const POLICIES = {
  deny: 'agent { policy = "deny" } node { policy = "deny" } operator { policy = "deny" }',
  nothing: 'namespace "other" { policy = "write" }',
  'agent-read': 'agent { policy = "read" }',
  'agent-write': 'agent { policy = "write" }',
  'node-read': 'node { policy = "read" }',
  'node-write': 'node { policy = "write" }',
  'operator-read': 'operator { policy = "read" }',
  'operator-write': 'operator { policy = "write" }',
  saver: 'operator { capabilities = ["snapshot-save"] }',
  'job-read': 'namespace "default" { policy = "read" }',
  'job-write': 'namespace "default" { policy = "write" }',
  'pool-read': 'node_pool "*" { policy = "read" }',
  'pool-write': 'node_pool "*" { policy = "write" } node { policy = "read" }',
} as const;
/** Credentials that are always rejected. `of-south` is a token of another region. */
const USELESS = ['', 'unknown', 'not-a-uuid', 'expired', 'of-south'] as const;
const ENABLE_DEBUG = true;

const agents = new Map<string, TestAgent>();
beforeAll(async () => {
  const server = { gossipProfile: 'local', enabled: true, bootstrapExpect: 1 };
  const common = { enableDebug: ENABLE_DEBUG };
  const north = await startServerAgent({ tokens: POLICIES, settings: { ...common, region: 'north', server } });
  const { Members } = (await north.request('/v1/agent/members', { token: 'root' })).json() as {
    Members: { Addr: string; Port: number; Tags: { port: string } }[];
  };
  const [own] = Members;
  const client = { enabled: true, servers: [`127.0.0.1:${own?.Tags.port}`] };
  const worker = await startWorkerAgent({ tokens: POLICIES, settings: { ...common, region: 'north', client } });
  const dual = await startDevAgent({ tokens: POLICIES, settings: { ...common, region: 'global' } });
  const south = await startServerAgent({
    tokens: { ...POLICIES, 'of-south': 'agent { policy = "write" } node { policy = "write" }' },
    settings: {
      ...common,
      name: 'birch',
      region: 'south',
      server: { ...server, serverJoin: { retryJoin: [`127.0.0.1:${own?.Port}`] } },
    },
  });
  for (const [kind, agent] of Object.entries({ server: north, 'client agent': worker, 'both roles': dual })) {
    agents.set(kind, agent);
  }
  agents.set('another region’s server', south);
  await eventually(async () => {
    expect((await south.request('/v1/regions')).json()).toEqual(['north', 'south']);
    expect((await worker.request('/v1/nodes', { token: 'root' })).status).toBe(200);
  });
});
afterAll(() => Promise.all(Array.from(agents.values(), (agent) => agent.stop())));

const checkOf = (requirement: Requirement): AclCheck => {
  if (typeof requirement !== 'string') return requirement;
  return requirement === 'AgentDebug' ? { check: requirement, enableDebug: ENABLE_DEBUG } : { check: requirement };
};

/** The permissions that a route requires for the requests of this test. */
const checksOf = ({ acl }: AnyHttpRoute): readonly AclCheck[] =>
  (acl?.requires ?? []).flatMap((each) => {
    const requirement = requirementOf(each, { query: new Query(''), path: { id: 'none', name: 'none', tag: 'none' } });
    return requirement === undefined ? [] : [checkOf(requirement)];
  });

const compiled = Object.entries(POLICIES).map(([token, rules]) => ({ token, acl: compileAcl([parsePolicy(rules)]) }));

/** All tokens, and whether a route accepts them. */
function expectationsOf(route: AnyHttpRoute): readonly (readonly [token: string, isAllowed: boolean])[] {
  const checks = checksOf(route);
  return [
    ...USELESS.map((token) => [token, false] as const),
    ...compiled.map(({ token, acl }) => [token, checks.every((check) => allows(acl, check))] as const),
    ['root', true],
  ];
}

const pathOf = ({ path }: AnyHttpRoute): string =>
  path
    .replace('/v1/agent/pprof/*', '/v1/agent/pprof/cmdline')
    .replace('/v1/agent/keyring/*', '/v1/agent/keyring/list')
    .replace(/:\w+\+?/g, 'none')
    .replace(/\*$/, 'none');

/** Parameters that are validated before the token. */
const PARAMETERS: Readonly<Record<string, string>> = {
  '/v1/agent/monitor/export': 'on_disk=true',
  '/v1/agent/servers': `address=${await closedPort()}`,
  '/v1/operator/raft/peer': 'id=none',
  '/v1/operator/raft/transfer-leadership': 'id=0b7c4c3e-51a8-4a5c-8d0e-3f6f8d4b2a71',
};

/** Returns only the status. Some responses never end, so only those with a known length are read. */
async function fetchStatus(agent: TestAgent, route: AnyHttpRoute, token: string, search: string): Promise<number> {
  const leave = new AbortController();
  const method = route.methods === 'any' ? 'GET' : (route.methods[0] ?? 'GET');
  const secret = token === 'not-a-uuid' ? token : secretOf(token);
  const query = [search, PARAMETERS[route.path] ?? ''].filter((text) => text !== '').join('&');
  const response = await fetch(`${agent.url}${pathOf(route)}?${query}`, {
    method,
    headers: token === '' ? {} : { 'X-Nomad-Token': secret },
    signal: leave.signal,
  });
  if (response.headers.has('content-length')) await response.arrayBuffer();
  else leave.abort();
  return response.status;
}

const KINDS = [
  ['server', ''],
  ['client agent', ''],
  ['both roles', ''],
  ['another region’s server', 'region=north'],
] as const;

describe.each(KINDS)('requests to a %s', (kind, search) => {
  test('every operation is denied to exactly those callers that lack its permission', async () => {
    const agent = agents.get(kind) as TestAgent;
    const { agent: inner } = agent;
    const guarded = inner.routes.filter(({ acl }) => acl !== undefined && acl.requires.length > 0);
    expect(guarded.length).toBeGreaterThan(25);
    const wrong: string[] = [];
    const known = new Set<string>();
    for (const [index, route] of guarded.entries()) {
      const lacksRole = route.role !== undefined && kind === 'client agent' && route.role.needs === 'server';
      const isElsewhere = route.role?.needs === 'client' && (kind === 'server' || search !== '');
      if (lacksRole || isElsewhere) continue;
      const all = expectationsOf(route);
      // Only the first route with the same requirements gets every token; the others get one that suffices and one that does not.
      const requirements = JSON.stringify([route.answeredBy?.kind, checksOf(route)]);
      const isFirst = !known.has(requirements);
      known.add(requirements);
      const some = [true, false].flatMap((wanted) => {
        const alike = all.filter(([, isAllowed]) => isAllowed === wanted);
        return alike.slice(index % alike.length).slice(0, 1);
      });
      for (const [token, isAllowed] of isFirst ? all : some) {
        // Only its own region knows this token. If the request is forwarded there, the first check still rejects it.
        const staysHere =
          route.commonParameters !== true ||
          route.ignoresRegion === true ||
          ['this-agent', 'server'].includes(route.answeredBy?.kind ?? 'this-agent');
        if (token === 'of-south' && kind === 'another region’s server' && staysHere) continue;
        const status = await fetchStatus(agent, route, token, search);
        if ((status !== 403) !== isAllowed) wrong.push(`${route.path} as "${token}": ${status}`);
      }
    }
    expect(wrong).toEqual([]);
  });
});

test('routes without a required permission do not reject invalid credentials', async () => {
  const agent = agents.get('both roles') as TestAgent;
  const open = agent.agent.routes.filter(isOpen);
  for (const route of open) expect(await fetchStatus(agent, route, 'not-a-uuid', '')).not.toBe(403);
  expect(open).not.toEqual([]);
});
