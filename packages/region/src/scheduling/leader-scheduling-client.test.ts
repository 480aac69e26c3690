import { expect, test } from '@jest/globals';
import type { RpcCallOptions, RpcClient } from '@steppe/rpc';
import type { WorkerRequestHandler } from '@steppe/scheduler';
import type { Leader, Leadership } from '@steppe/state';
import { SimClock } from '@steppe/testing';
import { LeaderSchedulingClient } from './leader-scheduling-client.js';
import type { StateBackedSchedulingStore } from './state-backed-scheduling-store.js';

const SELF: Leader = { id: 'self', rpcAddress: '10.0.0.1:4647' };
const FROZEN: Leader = { id: 'frozen', rpcAddress: '10.0.0.2:4647' };

/** A link to a leader that accepts calls but never answers, until another leader is elected. */
function setUp(dequeueHere: WorkerRequestHandler['dequeue'] = async () => undefined) {
  const clock = new SimClock();
  let leader: Leader | undefined = FROZEN;
  const listeners = new Set<(isLeader: boolean) => void>();
  const leadership: Leadership = {
    get isLeader() {
      return leader === SELF;
    },
    term: 1,
    leader: () => leader,
    peers: () => [],
    onDidChange: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
  const asked: string[] = [];
  const rpc = {
    call: (address: string, _method: object, _request: object, { signal }: RpcCallOptions) => {
      asked.push(address);
      return new Promise((_, reject) => {
        if (signal?.aborted === true) reject(signal.reason as Error);
        signal?.addEventListener('abort', () => reject(signal.reason as Error));
      });
    },
  };
  const link = new LeaderSchedulingClient({
    serverId: SELF.id,
    entrance: { dequeue: dequeueHere } as unknown as WorkerRequestHandler,
    store: {} as StateBackedSchedulingStore,
    leadership,
    rpc: rpc as unknown as RpcClient,
    clock,
  });
  const lead = (next: Leader | undefined): void => {
    leader = next;
    for (const listener of listeners) listener(next === SELF);
  };
  const stopping = new AbortController();
  const dequeue = () => link.dequeue(['service'], { timeoutMs: 500, longPollMs: 20_000, signal: stopping.signal });
  return { asked, clock, dequeue, lead, link, listeners, stopping };
}

test('stops waiting for an unresponsive leader once another server leads', async () => {
  const { asked, clock, dequeue, lead, listeners } = setUp();
  const waiting = dequeue();
  let isOver = false;
  const outcome = waiting.catch((error: unknown) => error).finally(() => (isOver = true));
  await clock.advance(0);
  lead(undefined);
  lead(FROZEN);
  await clock.advance(0);
  expect(isOver).toBe(false);
  lead(SELF);
  expect(await outcome).toMatchObject({ code: 'NO_LEADER' });
  expect(asked).toEqual([FROZEN.rpcAddress]);
  expect(await dequeue()).toBeUndefined();
  expect(listeners.size).toBe(0);
});

test('stops waiting when the worker stops, even if it stopped before the call', async () => {
  const { clock, dequeue, listeners, stopping } = setUp();
  const waiting = expect(dequeue()).rejects.toThrow('stopping');
  await clock.advance(0);
  stopping.abort(new Error('stopping'));
  await waiting;
  await expect(dequeue()).rejects.toThrow('stopping');
  expect(listeners.size).toBe(0);
});

test('waits long for its own broker, but only while it leads', async () => {
  const { clock, dequeue, lead } = setUp((_types, { timeoutMs, signal }) => {
    expect(timeoutMs).toBe(20_000);
    return new Promise((resolve) => signal.addEventListener('abort', () => resolve(undefined)));
  });
  lead(SELF);
  const waiting = dequeue();
  await clock.advance(0);
  lead(FROZEN);
  expect(await waiting).toBeUndefined();
});

test('gives up a plan that an unresponsive leader holds once another server leads', async () => {
  const { clock, lead, link } = setUp();
  const outcome = link.submitPlan({} as never).catch((error: unknown) => error);
  await clock.advance(0);
  lead(SELF);
  expect(await outcome).toMatchObject({ code: 'NO_LEADER' });
});
