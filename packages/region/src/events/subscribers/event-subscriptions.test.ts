import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { NAMESPACE_WIRE, NODE_POOL_WIRE } from '@steppe/domain';
import type { EventSubscriber } from '@steppe/extension';
import { MetricsRegistry } from '@steppe/runtime';
import { BUILT_IN_TABLES, EngineStateStore, MemoryEngine, saveState, type Commit } from '@steppe/state';
import { NAMESPACES, NODE_POOLS } from '@steppe/state/internal';
import { PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { restoreRegion } from '../../backups/restore-region.js';
import { RegionFixture } from '../../testing/region-fixture.js';
import { StateEvents } from '../state-events.js';
import { EVENT_CURSORS } from './event-cursors.js';
import { EventSubscriptions } from './event-subscriptions.js';

/** An engine whose history the test can drop. */
class ForgetfulEngine extends MemoryEngine {
  base = 0;

  override tail(index: number): readonly Commit[] | undefined {
    return index < this.base ? undefined : super.tail(index);
  }
}

/** Provides the clock and the leadership. */
let region: RegionFixture;
let engine: ForgetfulEngine;
let state: EngineStateStore;
let metrics: MetricsRegistry;
let events: StateEvents<string>;
const servers: EventSubscriptions[] = [];

beforeEach(async () => {
  region = new RegionFixture();
  const { clock, logger } = region;
  engine = new ForgetfulEngine();
  metrics = new MetricsRegistry({}, { clock });
  state = new EngineStateStore({ tables: [...BUILT_IN_TABLES, EVENT_CURSORS] }, { engine, clock, logger, metrics });
  await state.start();
  events = new StateEvents(state);
  await events.start();
});
afterEach(async () => {
  for (const server of servers.splice(0)) await server.stop();
  await state.stop();
});

async function startServer(...subscribers: readonly EventSubscriber[]): Promise<EventSubscriptions> {
  const { leadership, clock, random, logger } = region;
  const server = new EventSubscriptions({ subscribers, state, events, leadership, clock, random, logger, metrics });
  servers.push(server);
  await server.start();
  await region.settle();
  return server;
}

/** A subscriber that records the names of node pools, and the reasons of gaps. */
function recorder(name = 'recorder', before?: EventSubscriber['handle']) {
  const seen: string[] = [];
  const subscriber: EventSubscriber<'NodePool'> = {
    name,
    topics: ['NodePool'],
    handle: async (event, options) => {
      await before?.(event, options);
      seen.push(event.Payload.NodePool.Name);
    },
    handleGap: ({ reason }) => void seen.push(`gap: ${reason}`),
  };
  return { subscriber, seen };
}

async function putPools(...names: readonly string[]): Promise<void> {
  for (const name of names) await state.transact((tx) => tx.put(NODE_POOLS, { ...NODE_POOL_WIRE.empty, name }));
  await region.settle(10);
}

const putOther = (name: string) => state.transact((tx) => tx.put(NAMESPACES, { ...NAMESPACE_WIRE.empty, name }));
const hang = (): Promise<never> => new Promise(() => undefined);

test('a new subscriber gets the later events of its topics, in order', async () => {
  await putPools('early');
  const { subscriber, seen } = recorder();
  await startServer(subscriber);
  await putPools('a', 'b');
  await putOther('other');
  await putPools('c');
  expect(seen).toEqual(['a', 'b', 'c']);
});

test('a failing subscriber gets the event again with backoff, and holds back no other', async () => {
  let isDown = true;
  const failing = recorder('failing', () => (isDown ? Promise.reject(new Error('down')) : undefined));
  const working = recorder('working');
  await startServer(failing.subscriber, working.subscriber);
  await putPools('a', 'b');
  await region.settle(60_000);
  expect([failing.seen, working.seen]).toEqual([[], ['a', 'b']]);
  const failures = region.logger.lines.filter(({ message }) => message === 'event subscriber failed');
  expect(failures.length).toBeLessThan(9);
  expect(failures[1]?.fields).toMatchObject({ subscriber: 'failing', key: 'a', attempt: 2, error: 'down' });
  const lag = () => metrics.cumulative().gauges.find(({ labels }) => labels['subscriber'] === 'failing')?.value;
  expect(lag()).toBeGreaterThanOrEqual(2);
  expect(region.logger.faults.messages).toEqual(['events cannot be delivered to the subscriber failing']);
  isDown = false;
  await region.settle(60_000);
  expect([failing.seen, lag()]).toEqual([['a', 'b'], 0]);
  expect(region.logger.faults.messages).toEqual([]);
});

test('a call that hangs is aborted and repeated', async () => {
  const signals: AbortSignal[] = [];
  const { subscriber, seen } = recorder('slow', (_, { signal }) => (signals.push(signal) === 1 ? hang() : undefined));
  await startServer(subscriber);
  await putPools('a');
  await region.settle(32_000);
  expect([seen, signals.map(({ aborted }) => aborted)]).toEqual([['a'], [true, false]]);
});

test('the cursor is written once for a burst, and its writes cause no others', async () => {
  await startServer(recorder('one').subscriber, recorder('two').subscriber);
  await putPools('a', 'b', 'c', 'd');
  const { index } = state;
  await region.settle(3_600_000);
  expect(
    state
      .snapshot()
      .rows(EVENT_CURSORS)
      .filter((cursor) => cursor.index >= index),
  ).toHaveLength(2);
  expect(state.commitsAfter(index)?.flatMap(({ mutations }) => mutations)).toHaveLength(2);
});

test('the cursor follows many commits of other topics', async () => {
  await startServer(recorder().subscriber);
  for (let n = 0; n < 300; n += 1) await putOther(`other-${n}`);
  const { index } = state;
  await region.settle(10_000);
  expect(state.snapshot().get(EVENT_CURSORS, 'recorder')?.index).toBe(index);
});

test('the end of leadership aborts the call, and the next term resumes at the stored cursor', async () => {
  const signals: AbortSignal[] = [];
  const { subscriber, seen } = recorder('recorder', ({ Key }, { signal }) =>
    Key === 'c' && signals.push(signal) === 1 ? hang() : undefined,
  );
  await startServer(subscriber);
  await putPools('a');
  await region.settle(5_000);
  await putPools('b', 'c');
  region.lead(false);
  await putPools('d');
  await region.settle(120_000);
  expect([seen, signals.map(({ aborted }) => aborted)]).toEqual([['a', 'b'], [true]]);
  region.lead(true);
  await region.settle();
  expect(seen).toEqual(['a', 'b', 'b', 'c', 'd']);
});

test('a server that stops saves the cursor', async () => {
  const { subscriber, seen } = recorder();
  const server = await startServer(subscriber);
  await putPools('a');
  await server.stop();
  await putPools('b');
  await startServer(subscriber);
  expect(seen).toEqual(['a', 'b']);
});

test('lost history is a gap, and what remains is delivered', async () => {
  const { subscriber, seen } = recorder();
  await (await startServer(subscriber)).stop();
  await putPools('lost');
  engine.base = state.index;
  await putPools('kept');
  await startServer(subscriber);
  expect(seen).toEqual(['gap: history', 'kept']);
  expect(region.logger.messages('warn')).toEqual(['event subscriber has missed events']);
});

test('lost history of other topics is no gap', async () => {
  const { subscriber, seen } = recorder();
  await (await startServer(subscriber)).stop();
  await putOther('other');
  engine.base = state.index;
  await startServer(subscriber);
  await putPools('a');
  expect(seen).toEqual(['a']);
});

test('a server that was started after the last event continues without a gap', async () => {
  const { subscriber, seen } = recorder();
  await (await startServer(subscriber)).stop();
  region.lead(false);
  await putOther('other');
  engine.base = state.index;
  await startServer(subscriber);
  await putPools('a');
  region.lead(true);
  await region.settle();
  expect(seen).toEqual(['a']);
});

test('a deletion from before the start of the server is a gap', async () => {
  await putPools('a');
  const { subscriber, seen } = recorder();
  await (await startServer(subscriber)).stop();
  await state.transact((tx) => tx.delete(NODE_POOLS, 'a'));
  await putPools('b');
  events = new StateEvents(state);
  await events.start();
  await startServer(subscriber);
  expect(seen).toEqual(['gap: history', 'b']);
});

test('a restore is a gap, which the next leader does not repeat', async () => {
  const out = new PassThrough();
  const [bytes] = await Promise.all([buffer(out), saveState(state, out)]);
  const { subscriber, seen } = recorder();
  const server = await startServer(subscriber);
  await putPools('a');
  await restoreRegion(Readable.from([bytes]), { state, random: region.random });
  await putPools('b');
  await server.stop();
  await startServer(subscriber);
  expect(seen).toEqual(['a', 'gap: restore', 'b']);
});

test.each([
  [{ topics: ['Deployments'] }, 'unknown topic "Deployments"'],
  [{ topics: [] }, 'at least one topic'],
  [{ handle: undefined }, '"recorder" to EventSubscriber is invalid: handle must be a function'],
  [{ name: '' }, 'needs a name'],
  [{ name: 'other' }, 'share the key "other"'],
])('a subscriber with %j prevents the start', async (changes, text) => {
  const broken = { ...recorder().subscriber, ...changes } as EventSubscriber;
  await expect(startServer(recorder('other').subscriber, broken)).rejects.toThrow(text);
});
