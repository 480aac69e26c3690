// Measures acknowledged writes per second with the lmdb engine, compared with a bare file whose writers share flushes, and how long a
// restart with all objects takes.
import { noMetrics, silentLogger, SystemClock } from '@steppe/runtime';
import { BUILT_IN_TABLES, EngineStateStore, LmdbEngine } from '@steppe/state';
import { NODE_SECRETS } from '@steppe/state/internal';
import { createTempDirectory, removeDirectory } from '@steppe/testing';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { budgetCell, table } from './statistics.js';

const WRITERS = 256;
const OBJECTS = 100_000;
const RESTART_BUDGET_MS = 3_000;
const DIGEST = 'd'.repeat(200);

async function openState(directory: string): Promise<EngineStateStore> {
  const deps = { clock: new SystemClock(), logger: silentLogger, metrics: noMetrics };
  const store = new EngineStateStore(
    { tables: BUILT_IN_TABLES },
    { ...deps, engine: new LmdbEngine({ folder: directory }, deps) },
  );
  await store.start();
  return store;
}

/** Writes per second of many writers that wait for each acknowledgement. */
async function rate(write: (n: number) => Promise<unknown>): Promise<number> {
  const start = performance.now();
  let next = 0;
  const writer = async (): Promise<void> => {
    while (next < OBJECTS) await write((next += 1));
  };
  await Promise.all(Array.from({ length: WRITERS }, writer));
  return OBJECTS / ((performance.now() - start) / 1_000);
}

/** Appends the same data to a file. One flush covers all waiting writers. */
async function bareRate(directory: string): Promise<number> {
  const file = await open(join(directory, 'bare'), 'a');
  let waiting: { text: string; done: () => void }[] = [];
  let isFlushing = false;
  const flush = async (): Promise<void> => {
    isFlushing = true;
    while (waiting.length > 0) {
      const group = waiting;
      waiting = [];
      await file.appendFile(group.map(({ text }) => text).join(''));
      await file.datasync();
      for (const { done } of group) done();
    }
    isFlushing = false;
  };
  const result = await rate(
    (n) =>
      new Promise<void>((done) => {
        waiting.push({ text: JSON.stringify({ nodeId: `n${n}`, digest: DIGEST }), done });
        if (!isFlushing) void flush();
      }),
  );
  await file.close();
  return result;
}

export async function run(): Promise<string> {
  const directory = createTempDirectory();
  try {
    const bare = await bareRate(directory);
    const store = await openState(directory);
    const ours = await rate((n) => store.transact((tx) => tx.put(NODE_SECRETS, { nodeId: `n${n}`, digest: DIGEST })));
    await store.stop();
    const start = performance.now();
    const again = await openState(directory);
    const restartMs = performance.now() - start;
    await again.stop();
    return table(
      ['operation', 'state', 'bare file', 'ratio', 'budget'],
      [
        [`acknowledged writes/s, ${WRITERS} writers`, ours.toFixed(0), bare.toFixed(0), (ours / bare).toFixed(2), '–'],
        [
          `restart with ${OBJECTS} objects, ms`,
          restartMs.toFixed(0),
          '',
          '',
          budgetCell(`< ${RESTART_BUDGET_MS} ms`, restartMs < RESTART_BUDGET_MS),
        ],
      ],
    );
  } finally {
    removeDirectory(directory);
  }
}
