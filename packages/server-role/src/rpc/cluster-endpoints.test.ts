import { beforeEach, expect, test } from '@jest/globals';
import type { RpcCallContext, RpcClient, RpcUnaryEndpoint } from '@steppe/rpc';
import type { Leader, Leadership } from '@steppe/state';
import { SimClock } from '@steppe/testing';
import type { AllocReports, NodeAllocations, NodeRegistry } from '@steppe/region';
import type { NodeVolumes } from '@steppe/region/internal';
import { SteppeError } from '@steppe/values';
import { ClusterEndpoints } from './cluster-endpoints.js';
import type { NodeConnections } from './node-connections.js';

const SELF: Leader = { id: 'self', rpcAddress: '10.0.0.1:4647' };
const OTHER: Leader = { id: 'other', rpcAddress: '10.0.0.2:4647' };
const THIRD: Leader = { id: 'third', rpcAddress: '10.0.0.3:4647' };
const HOLD_MS = 5_000;

let clock: SimClock;
/** Changes the leader and notifies the listeners. */
let leads: (leader: Leader | undefined) => void;
/** Heartbeats handled by this server, and the addresses that others were forwarded to. */
let handled: string[];
let passedOn: string[];
/** Timeout of the last forwarded call. */
let passedTimeoutMs: number | undefined;
/** Unreachable addresses, and whether the request may have been sent. */
let lost: Map<string, { readonly wasSent: boolean }>;
let endpoints: ClusterEndpoints['endpoints'];

beforeEach(() => {
  clock = new SimClock();
  handled = [];
  passedOn = [];
  lost = new Map();
  let leader: Leader | undefined;
  const listeners = new Set<(isLeader: boolean) => void>();
  leads = (next) => {
    leader = next;
    for (const listener of listeners) listener(next === SELF);
  };
  const leadership: Leadership = {
    get isLeader() {
      return leader === SELF;
    },
    term: 0,
    leader: () => leader,
    peers: () => [],
    onDidChange: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
  const beat = (nodeId: string) => {
    handled.push(nodeId);
    return Promise.resolve({ index: 0 });
  };
  const call = (address: string, _method: unknown, _request: unknown, options: { timeoutMs?: number }) => {
    passedOn.push(address);
    passedTimeoutMs = options.timeoutMs;
    const loss = lost.get(address);
    if (loss === undefined) return Promise.resolve({ index: 0 });
    return Promise.reject(
      new SteppeError({ code: 'RPC_UNREACHABLE', address, ...loss }, `dial tcp ${address}: refused`),
    );
  };
  ({ endpoints } = new ClusterEndpoints({
    serverId: 'self',
    leadership,
    clock,
    nodes: { updateStatus: beat } as unknown as NodeRegistry,
    admission: {} as never,
    allocations: {} as NodeAllocations,
    reports: {} as AllocReports,
    volumes: { list: () => Promise.resolve({ index: 7, volumes: [] }) } as unknown as NodeVolumes,
    connections: {} as NodeConnections,
    rpc: { call } as unknown as RpcClient,
  }));
});

function heartbeat({ from = 'client', signal = new AbortController().signal } = {}): Promise<unknown> {
  const endpoint = endpoints.find(({ method }) => method.name === 'Node.UpdateStatus') as RpcUnaryEndpoint;
  const peer = { role: from === 'client' ? 'client' : 'server', id: from };
  return endpoint.handle({ nodeId: 'n', status: 'ready' } as never, { peer, signal } as RpcCallContext);
}

test('the leader handles calls itself, and other servers forward them to the leader', async () => {
  leads(SELF);
  await heartbeat();
  leads(OTHER);
  await heartbeat();
  expect([handled, passedOn]).toEqual([['n'], [OTHER.rpcAddress]]);
});

test('a call waits until there is a leader', async () => {
  for (const [leader, expected] of [
    [OTHER, [[], [OTHER.rpcAddress]]],
    [SELF, [['n'], [OTHER.rpcAddress]]],
  ] as const) {
    leads(undefined);
    const held = heartbeat();
    await clock.advance(HOLD_MS - 1);
    leads(leader);
    await held;
    expect([handled, passedOn]).toEqual(expected);
  }
  expect(clock.pending).toBe(0);
});

test('a call fails without a leader after five seconds, or when the caller disconnects', async () => {
  const held = expect(heartbeat()).rejects.toMatchObject({ code: 'NO_LEADER', message: 'No cluster leader' });
  await clock.advance(HOLD_MS);
  await held;
  const caller = new AbortController();
  const gone = expect(heartbeat({ signal: caller.signal })).rejects.toMatchObject({ code: 'NO_LEADER' });
  caller.abort();
  await gone;
  expect([handled, passedOn, clock.pending]).toEqual([[], [], 0]);
});

test.each([
  ['this server', SELF, [['n'], [OTHER.rpcAddress]]],
  ['a third server', THIRD, [[], [OTHER.rpcAddress, THIRD.rpcAddress]]],
])('a call that did not reach a dead leader waits until %s leads', async (_, next, expected) => {
  lost.set(OTHER.rpcAddress, { wasSent: false });
  leads(OTHER);
  const held = heartbeat();
  await clock.advance(100);
  leads(undefined);
  await clock.advance(HOLD_MS - 200);
  leads(next);
  await held;
  expect([handled, passedOn]).toEqual(expected);
  expect(clock.pending).toBe(0);
});

test('an unreachable leader is retried for up to five seconds', async () => {
  lost.set(OTHER.rpcAddress, { wasSent: false });
  leads(OTHER);
  const back = heartbeat();
  await clock.advance(600);
  lost.clear();
  await clock.advance(500);
  await back;
  lost.set(OTHER.rpcAddress, { wasSent: false });
  const held = expect(heartbeat()).rejects.toMatchObject({
    code: 'LEADER_UNREACHABLE',
    message: 'No cluster leader is reachable, so the request was not executed: dial tcp 10.0.0.2:4647: refused',
  });
  await clock.advance(HOLD_MS);
  await held;
  expect(clock.pending).toBe(0);
});

test('a call that a dead leader may have executed is not sent to the next one', async () => {
  lost.set(OTHER.rpcAddress, { wasSent: true });
  leads(OTHER);
  await expect(heartbeat()).rejects.toMatchObject({ code: 'RPC_UNREACHABLE' });
  expect([handled, passedOn]).toEqual([[], [OTHER.rpcAddress]]);
});

test('a forwarded call neither waits nor is forwarded again', async () => {
  leads(OTHER);
  await heartbeat({ from: 'third' });
  leads(undefined);
  await heartbeat({ from: 'third' });
  // The calls are handled here; the node registry would reject them, because this server is not the leader.
  expect([handled, passedOn]).toEqual([['n', 'n'], []]);
});

test.each([
  ['answers a blocking query for volumes itself', 7, []],
  ['asks the leader for the first list of volumes', 0, [OTHER.rpcAddress]],
  ['asks the leader for volumes if it is behind the node', 8, [OTHER.rpcAddress]],
])('a follower %s', async (_, minIndex, asked) => {
  leads(OTHER);
  const endpoint = endpoints.find(({ method }) => method.name === 'Node.GetVolumes') as RpcUnaryEndpoint;
  const context = { peer: { role: 'client', id: 'n' }, signal: new AbortController().signal } as RpcCallContext;
  await endpoint.handle({ nodeId: 'n', secretId: 's', minIndex, maxWaitMs: 300_000 } as never, context);
  expect(passedOn).toEqual(asked);
});

test.each([
  ['Node.UpdateStatus', 3_000, 2_000],
  ['Node.UpdateStatus', 60_000, 59_000],
  ['Node.GetVolumes', 330_000, 10_000],
])('%s with a timeout of %i ms is forwarded a second later with %i ms', async (name, timeoutMs, expected) => {
  const endpoint = endpoints.find(({ method }) => method.name === name) as RpcUnaryEndpoint;
  const context = { peer: { role: 'client', id: 'n' }, signal: new AbortController().signal, timeoutMs };
  const reply = endpoint.handle({ nodeId: 'n', secretId: 's', minIndex: 0 } as never, context as RpcCallContext);
  await clock.advance(1_000);
  leads(OTHER);
  await reply;
  expect(passedTimeoutMs).toBe(expected);
});
