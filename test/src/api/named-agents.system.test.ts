import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { AnyHttpRoute } from '@steppe/agent';
import type { TestAgent } from '../kit/test-agent.js';
import { startTwoRegions, type TwoRegions } from './forwarding-cluster.js';

const TOKENS = { 'agent-write': 'agent { policy = "write" }', 'node-read': 'node { policy = "read" }' };
const STRANGER = '0b7c4c3e-51a8-4a5c-8d0e-3f6f8d4b2a71';

let cluster: TwoRegions;
beforeAll(async () => {
  cluster = await startTwoRegions({ tokens: TOKENS });
});
afterAll(() => cluster.stop());

const ask = (agent: TestAgent, path: string, method = 'GET', token = 'root') =>
  agent.request(`/v1/agent/${path}`, { method, token });
const reloads = ({ log }: TestAgent): number => log.filter((line) => line.includes('configuration reloaded')).length;

/** Routes whose answer depends on the agent. */
const routesOf = ({ agent }: TestAgent): readonly AnyHttpRoute[] =>
  agent.routes.filter(({ path }) => /^\/(v1\/(agent\/|metrics|openapi|client\/(stats|gc))|debug\/)/.test(path));

/** Sends a request that is valid except for its target. */
async function fetchStatus(agent: TestAgent, { path, methods }: AnyHttpRoute, target: string): Promise<number> {
  const url = `${path.replace('keyring/*', 'keyring/list').replace('*', 'cmdline')}?${target}`;
  const method = methods === 'any' ? 'GET' : (methods[0] ?? 'GET');
  const rest = `address=${cluster.rpcAddress}&node=nobody&on_disk=true&follow=false`;
  return (await agent.request(`${url}&${rest}`, { method, token: 'root' })).status;
}

/** The routes that answer with success, on a server or a client agent. */
async function accepting(target: string, skip: RegExp = /^$/): Promise<readonly string[]> {
  const found = new Set<string>();
  for (const agent of [cluster.north, cluster.workers[0]]) {
    for (const route of routesOf(agent).filter(({ path }) => !skip.test(path))) {
      if ((await fetchStatus(agent, route, target)) < 400) found.add(route.path);
    }
  }
  return [...found].toSorted();
}

test.each([`node_id=${STRANGER}`, `client_id=${STRANGER}`, 'server_id=nobody', 'server_id=&server_id=nobody'])(
  'no route answers for the receiving agent if a request has %s',
  async (target) => {
    expect(routesOf(cluster.north).length).toBeGreaterThan(20);
    expect(await accepting(target)).toEqual([]);
  },
);

test('no route accepts two targets', async () => {
  const [first, second] = cluster.nodeIds;
  expect(await accepting(`node_id=${first}&server_id=leader`)).toEqual([]);
  expect(await accepting(`node_id=${first}&node_id=${second}`)).toEqual([]);
});

test('only the routes that clients of Nomad or the console need accept an empty target or ignore the region', async () => {
  expect(await accepting('node_id=', /monitor/)).toEqual([
    '/v1/agent/host',
    '/v1/agent/pprof/*',
    '/v1/client/gc',
    '/v1/client/stats',
    '/v1/client/stats/history',
  ]);
  expect(await accepting('region=nowhere')).toEqual(['/v1/agent/console', '/v1/agent/members', '/v1/agent/self']);
});

test('a reload reaches the named agent and no other', async () => {
  const { north, workers } = cluster;
  const agents = [north, ...workers];
  expect((await ask(workers[1], 'reload?node_id=w1', 'PUT')).status).toBe(200);
  expect(agents.map(reloads)).toEqual([0, 1, 0]);
  expect((await ask(workers[1], 'reload?server_id=alder', 'PUT')).status).toBe(200);
  expect(agents.map(reloads)).toEqual([1, 1, 0]);
});

test('only the named agent needs the role of a route', async () => {
  const { north, workers, nodeIds, rpcAddress } = cluster;
  expect((await ask(north, `servers?node_id=${nodeIds[0].slice(0, 13)}`)).json()).toEqual([rpcAddress]);
  expect((await ask(north, 'health?node_id=w2')).text).toBe('{"client":{"message":"ok","ok":true}}');
  expect((await ask(workers[0], 'members?server_id=leader')).json()).toMatchObject({ ServerName: 'alder' });
  expect((await ask(workers[0], 'gossip?server_id=alder&node=alder')).json()).toMatchObject({
    Members: [{ Name: 'alder.global' }],
  });
  for (const path of ['schedulers', 'schedulers/config']) {
    expect((await ask(workers[0], `${path}?server_id=leader`)).json()).toMatchObject({ server_id: 'alder.global' });
  }
  expect((await ask(workers[0], 'force-leave?server_id=leader&node=nobody', 'PUT')).status).toBe(200);
  expect(await ask(north, 'schedulers?node_id=w1')).toMatchObject({ status: 400, text: 'Server only endpoint' });
});

test('gossip keys never pass through a client agent', async () => {
  const { north, workers } = cluster;
  expect(await ask(workers[0], 'keyring/list?server_id=leader')).toMatchObject({
    status: 400,
    text: 'client agents do not forward /v1/agent/keyring/*: send the request to a server',
  });
  expect(await ask(north, 'keyring/install?node_id=w1', 'PUT')).toMatchObject({
    status: 400,
    text: '/v1/agent/keyring/* does not accept node_id: it needs a server',
  });
});

test('the health of another agent needs a token, and names of nodes the permission to list them', async () => {
  const { north, workers, nodeIds } = cluster;
  for (const agent of [north, workers[1]]) {
    for (const target of [`node_id=${nodeIds[0]}`, 'node_id=nobody', 'server_id=leader']) {
      expect((await agent.request(`/v1/agent/health?${target}`)).status).toBe(403);
      expect((await ask(agent, `health?${target}`, 'GET', 'node-read')).status).toBe(403);
    }
    expect((await ask(agent, `health?node_id=${nodeIds[0]}`, 'GET', 'agent-write')).status).toBe(200);
    for (const name of ['w1', 'nobody']) {
      expect((await ask(agent, `health?node_id=${name}`, 'GET', 'agent-write')).status).toBe(403);
    }
  }
});

test('mistakes of callers are not logged as errors', async () => {
  const { north, workers } = cluster;
  for (const Key of ['not base64', 'AAAA']) {
    const body = JSON.stringify({ Key });
    expect((await north.request('/v1/agent/keyring/install', { method: 'PUT', token: 'root', body })).status).toBe(400);
  }
  expect((await ask(north, 'servers')).status).toBe(501);
  expect((await ask(north, 'self?server_id=nobody')).status).toBe(500);
  expect([north, ...workers].flatMap(({ log }) => log.filter((line) => line.includes('[ERROR]')))).toEqual([]);
});
