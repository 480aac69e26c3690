import { expect, test } from '@jest/globals';
import type { Member, Node } from '@steppe/domain';
import { TableErrorMapper } from '@steppe/http';
import type { AllocReports, NodeAllocations, NodeRegistry } from '@steppe/region';
import type { NodeVolumes } from '@steppe/region/internal';
import type { ReverseSessions, RpcCallContext, RpcClient, RpcUnaryEndpoint } from '@steppe/rpc';
import type { Leadership } from '@steppe/state';
import { RecordingLogger, SeededRandom, SimClock } from '@steppe/testing';
import { SteppeError } from '@steppe/values';
import { ClusterEndpoints } from '../rpc/cluster-endpoints.js';
import { NodeConnections } from '../rpc/node-connections.js';
import { ServerPeers } from './server-peers.js';
import { ServerTargets } from './server-targets.js';

const NODE = '0b7c4c3e-51a8-4a5c-8d0e-3f6f8d4b2a71';
const NAMES = ['a', 'b', 'c'] as const;
type Name = (typeof NAMES)[number];
const addressOf = (name: Name): string => `10.0.0.${NAMES.indexOf(name) + 1}:4647`;
const memberOf = (name: Name): Member => ({
  name: `${name}.global`,
  address: addressOf(name).replace(/:.*/, ''),
  port: 4648,
  status: 'alive',
  tags: { role: 'nomad', region: 'global', id: name, port: '4647', build: '2.0.6+steppe.0.1.0' },
  protocol: { min: 1, max: 5, current: 2 },
  delegate: { min: 2, max: 5, current: 4 },
});
/** Two servers of another region that all three servers know. */
const EAST = ['10.0.1.1', '10.0.1.2'].map((address, i) => {
  const { tags, ...member } = memberOf('a');
  return { ...member, name: `e${i}.east`, address, tags: { ...tags, region: 'east', id: `e${i}` } };
});

/**
 * Three servers of a region, with the time at which the node connected to each of them. Servers in `down` do not
 * respond.
 */
function region(connected: Partial<Record<Name, number>>, down: readonly Name[] = []) {
  const clock = new SimClock();
  const servers = new Map(NAMES.map((name) => [addressOf(name), server(name)]));

  function server(name: Name) {
    const rpc = {
      call: async (address: string, method: { readonly name: string }, request: unknown) => {
        if (down.some((each) => addressOf(each) === address)) throw new Error('connection refused');
        const endpoint = servers.get(address)?.endpoints.find((each) => each.method.name === method.name);
        return (endpoint as RpcUnaryEndpoint).handle(request as never, {} as RpcCallContext);
      },
    } as unknown as RpcClient;
    const peers = new ServerPeers({
      ownName: `${name}.global`,
      membership: { members: () => [...NAMES.map(memberOf), ...EAST] },
    });
    const sessions = {
      get: (id: string) => (id === NODE && name in connected ? { establishedMs: connected[name] } : undefined),
      list: () => (name in connected ? [{ peer: { id: NODE } }] : []),
    };
    const connections = new NodeConnections({
      region: 'global',
      sessions: sessions as unknown as ReverseSessions,
      peers,
      rpc,
      clock,
      logger: new RecordingLogger(),
    });
    const { endpoints } = new ClusterEndpoints({
      serverId: name,
      leadership: {} as Leadership,
      clock,
      nodes: {} as NodeRegistry,
      admission: {} as never,
      allocations: {} as NodeAllocations,
      reports: {} as AllocReports,
      volumes: {} as NodeVolumes,
      connections,
      rpc,
    });
    const targets = new ServerTargets({
      stalls: { isStalled: () => false, findServer: () => undefined },
      identity: {
        nodeName: name,
        region: 'global',
        datacenter: 'dc1',
        serverId: name,
        roles: { server: true, client: false },
      },
      localNodeId: () => undefined,
      peers,
      leader: () => Promise.reject(new Error('not of this test')),
      leaderId: () => undefined,
      leaderRetry: () => ({ next: () => Promise.reject(new Error('not of this test')) }),
      node: (id) => (id === NODE ? ({ attributes: { 'nomad.version': '2.0.6' } } as unknown as Node) : undefined),
      nodes: () => [],
      nodeOfAllocation: () => undefined,
      connections,
      random: new SeededRandom(1),
    });
    return { endpoints, targets, connections };
  }

  const resolve = async (asked: Name, wanted = { nodeId: NODE, region: '' }) =>
    servers.get(addressOf(asked))?.targets.resolve({ serverId: '', unnamed: 'server', ...wanted });
  const reload = (name: Name, hasClosed: boolean) =>
    servers.get(addressOf(name))?.connections.expectReconnects(async () => hasClosed);
  return Object.assign(resolve, { clock, reload });
}
const serverAt = (name: Name) => ({ kind: 'server', address: addressOf(name), region: 'global' });

test('every server finds the one that a node is connected to', async () => {
  const resolve = region({ b: 1 });
  expect(await resolve('a')).toEqual(serverAt('b'));
  expect(await resolve('b')).toEqual({ kind: 'node', nodeId: NODE });
  expect(await resolve('c')).toEqual(serverAt('b'));
});

test('uses the newest connection, and ignores unresponsive servers', async () => {
  expect(await region({ b: 1, c: 2 })('a')).toEqual(serverAt('c'));
  expect(await region({ b: 1, c: 2 }, ['c'])('a')).toEqual(serverAt('b'));
});

test.each([
  ['it is not connected', {}, []],
  ['its only server does not answer', { b: 1 }, ['b']],
] as const)('there is no path to a node if %s', async (_, connected, down) => {
  const error: unknown = await region(connected, down)('a').catch((failure: unknown) => failure);
  expect(new TableErrorMapper().map(error)).toMatchObject({ status: 404, text: 'No path to node' });
});

test('every server waits for a node whose connection was closed with its CA, wherever it returns', async () => {
  const connected: Partial<Record<Name, number>> = { b: 1 };
  const resolve = region(connected);
  await resolve.reload('b', true);
  delete connected.b;
  await resolve.reload('b', false);
  const found = Promise.all(NAMES.map((name) => resolve(name)));
  await resolve.clock.advance(1_000);
  connected.c = 2;
  await resolve.clock.advance(1_000);
  expect(await found).toEqual([serverAt('c'), serverAt('c'), { kind: 'node', nodeId: NODE }]);
});

test.each([
  [true, 11_000],
  [false, 0],
])('if a reload has closed connections (%s), the wait for a node ends within %i ms', async (hasClosed, ms) => {
  const connected: Partial<Record<Name, number>> = { b: 1 };
  const resolve = region(connected);
  await resolve.reload('b', hasClosed);
  delete connected.b;
  const failure = resolve('a').catch((error: unknown) => error);
  await resolve.clock.advance(ms);
  expect(await failure).toMatchObject({ code: 'NODE_UNREACHABLE' });
});

test('a request for another region goes to any of its servers, and to the next one if that is unreachable', async () => {
  const asked = new Set<string>();
  const unreachable = new SteppeError({ code: 'RPC_UNREACHABLE', wasSent: false }, 'connection refused');
  let to = await region({})('a', { nodeId: '', region: 'east' });
  for (let i = 0; i < EAST.length; i += 1) {
    if (to?.kind !== 'server' || to.instead === undefined) throw new Error('it goes to no server');
    asked.add(to.address);
    const next = to.instead(unreachable, new AbortController().signal);
    if (i === 0) to = await next;
    else await expect(next).rejects.toBe(unreachable);
  }
  expect([...asked].toSorted()).toEqual(EAST.map(({ address }) => `${address}:4647`));
});
