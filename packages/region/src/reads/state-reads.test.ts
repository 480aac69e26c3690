import { beforeEach, expect, test } from '@jest/globals';
import { noMetrics, silentLogger } from '@steppe/runtime';
import {
  BUILT_IN_TABLES,
  defineTable,
  EngineStateStore,
  MemoryEngine,
  type Leadership,
  type RowIndexes,
  type StateSnapshot,
  type WatchTarget,
} from '@steppe/state';
import { imageOf, imagePieces } from '@steppe/state/internal';
import { SeededRandom, SimClock } from '@steppe/testing';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { StateReads } from './state-reads.js';
import { WakeQueue } from './wake-queue.js';

interface Link extends RowIndexes {
  readonly id: string;
  readonly to: string;
}
const LINKS = defineTable<Link>({ name: 'links', key: ({ id }) => id });
const leadership = { leader: () => undefined } as Leadership;

let state: EngineStateStore;
let reads: StateReads;
beforeEach(async () => {
  const clock = new SimClock();
  const deps = { engine: new MemoryEngine(), clock, logger: silentLogger, metrics: noMetrics };
  state = new EngineStateStore({ tables: [...BUILT_IN_TABLES, LINKS] }, deps);
  await state.start();
  reads = new StateReads({ leadership, state, clock, random: new SeededRandom(1) });
});

const link = async (id: string, to: string): Promise<number> => {
  const { index } = await state.transact((tx) => tx.put(LINKS, { id, to }));
  await nextIteration();
  return index;
};
const linked = (snapshot: StateSnapshot): readonly WatchTarget[] =>
  ['a', snapshot.get(LINKS, 'a')?.to ?? 'a'].map((key) => ({ table: LINKS, key }));
const readLinked = async (index: number) =>
  reads.readRows(linked, { token: undefined, stale: true, signal: new AbortController().signal, index, waitMs: 0 });

test('a server that lags behind the caller waits for the rows that the caller saw', async () => {
  const read = readLinked(state.index + 2);
  await nextIteration();
  await link('a', 'b');
  await link('c', '');
  await link('c', 'a');
  const index = await link('b', '');
  expect((await read).index).toBe(index);
});

test('a restore ends a query whose index the state has not reached', async () => {
  const read = readLinked(1_000);
  await nextIteration();
  const index = await state.replace(imageOf(state.index, imagePieces(state.snapshot())));
  expect((await read).index).toBe(index);
});

test('woken queries run in order, and yield to the event loop when they have used up a slice', async () => {
  const clock = new SimClock();
  let nowMs = 0;
  clock.monotonic = () => nowMs;
  const queue = new WakeQueue({ clock });
  const done: number[] = [];
  const all = Array.from({ length: 100 }, (_, at) => at);
  const query = async (at: number): Promise<void> => {
    await queue.next();
    nowMs += 2;
    done.push(at);
  };
  for (const at of all) void query(at);
  while (done.length < all.length) {
    const before = done.length;
    await nextIteration();
    expect(done.length - before).toBeLessThanOrEqual(3);
  }
  expect(done).toEqual(all);
});
