import { expect, test } from '@jest/globals';
import { noMetrics, silentLogger, SystemClock } from '@steppe/runtime';
import { MemoryEngine } from '../engine/memory/memory-engine.js';
import { defineTable, type RowIndexes } from '../table/table.js';
import type { StateTransaction } from './state-draft.js';
import { EngineStateStore } from './state-store.js';

const tableOf = (name: string) => defineTable<{ id: string; text: string } & RowIndexes>({ name, key: ({ id }) => id });
const [JOBS, NODES, ALLOCATIONS] = [tableOf('jobs'), tableOf('nodes'), tableOf('allocations')];
const row = (id: string, length = 1_000) => ({ id, text: 'x'.repeat(length) });

const WRITES: Readonly<Record<string, (tx: StateTransaction) => unknown>> = {
  'new job': (tx) => tx.put(JOBS, row('new', 1)),
  'larger job': (tx) => tx.put(JOBS, row('a', 5_000)),
  stop: (tx) => tx.put(JOBS, row('a', 1_010)),
  registration: (tx) => tx.put(NODES, row('new')),
  report: (tx) => tx.put(ALLOCATIONS, row('a', 5_000)),
  placement: (tx) => tx.put(ALLOCATIONS, row('new')),
  'deletion with a tombstone': (tx) => tx.delete(ALLOCATIONS, 'a') && tx.put(JOBS, row('tombstone', 100)),
};

test.each([
  [false, ['new job', 'larger job']],
  [true, ['new job', 'larger job', 'placement']],
])('a shortage (severe: %s) refuses only %j', async (isSevere, expected) => {
  const engine = new MemoryEngine();
  const deps = { engine, clock: new SystemClock(), logger: silentLogger, metrics: noMetrics };
  const store = new EngineStateStore({ tables: [JOBS, NODES, ALLOCATIONS] }, deps);
  await store.start();
  for (const table of [JOBS, ALLOCATIONS]) await store.transact((tx) => tx.put(table, row('a')));
  Object.assign(engine, { shortage: { message: 'full', isSevere } });
  const results = await Promise.allSettled(Object.values(WRITES).map((write) => store.transact(write)));
  expect(Object.keys(WRITES).filter((_, at) => results[at]?.status === 'rejected')).toEqual(expected);
  await store.stop();
});
