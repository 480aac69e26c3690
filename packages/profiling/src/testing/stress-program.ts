// Mixes stalls, captures, threads that end and profilers that close, and prints each step. Arguments: a seed, and the seconds.
import { SeededRandom } from '@steppe/runtime/simulation';
import { isSteppeError } from '@steppe/values';
import { execFileSync, spawnSync } from 'node:child_process';
import { pbkdf2Sync } from 'node:crypto';
import { writeSync } from 'node:fs';
import { finished } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { runInThisContext } from 'node:vm';
import { isMainThread, Worker, workerData } from 'node:worker_threads';
import { createProfiler } from '../create-profiler.js';
import type { Profiler } from '../profiler/profiler.js';

const [seed = 1, seconds = 10] = isMainThread ? process.argv.slice(2).map(Number) : (workerData as number[]);
const random = new SeededRandom(seed);
const below = (limit: number): number => Math.floor(random.next() * limit);
const pick = <T>(choices: readonly T[]): T => choices[below(choices.length)] as T;
const repeatFor = (ms: number, action: () => unknown): void => {
  for (const end = performance.now() + ms; performance.now() < end; ) action();
};
const recurse = (depth: number): number => recurse(depth + 1) + 1;
const ignoring = (action: () => unknown) => (): unknown => {
  try {
    return action();
  } catch (error) {
    return (error as Error).stack;
  }
};

const STALLS: Readonly<Record<string, (ms: number) => unknown>> = {
  loop: (ms) => repeatFor(ms, () => 0),
  regex: (ms) => repeatFor(ms, () => new RegExp(`^(${pick(['a', 'a|b'])}+)+$`).test(`${'a'.repeat(19)}c`)),
  wait: (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms),
  exec: (ms) => execFileSync('sleep', [`${ms / 1_000}`]),
  spawn: (ms) => spawnSync('sleep', [`${ms / 1_000}`]),
  hash: (ms) => pbkdf2Sync('a', 'b', 1 + ms * 1_000, 32, 'sha512'),
  garbage: (ms) => repeatFor(ms, () => JSON.parse(JSON.stringify(Array.from({ length: 20_000 }, (_, n) => ({ n }))))),
  collect: () => globalThis.gc?.(),
  overflow: (ms) =>
    repeatFor(
      ms,
      ignoring(() => recurse(0)),
    ),
  terminated: (ms) => ignoring(() => runInThisContext('for (;;);', { timeout: 1 + ms }))(),
  suspend: (ms) => spawnSync('sh', ['-c', `kill -STOP $PPID; sleep ${ms / 1_000}; kill -CONT $PPID`]),
};

const open = (): Profiler =>
  createProfiler({
    stallThresholdMs: pick([1, 20, 100]),
    wrapsBlockingCalls: pick([true, false]),
    ...pick([{}, { historyMs: 5_000, historyPieceMs: 400 }]),
  });
let profiler = open();

const startThread = (): Worker =>
  pick([
    () => new Worker(`setTimeout(() => {}, ${below(200)})`, { eval: true }),
    () => new Worker(`setTimeout(() => process.exit(), ${below(200)})`, { eval: true }),
    () => new Worker('for (;;);', { eval: true }),
    () =>
      isMainThread
        ? new Worker(new URL(import.meta.url), { workerData: [below(1e6), 0.5] })
        : new Worker('', { eval: true }),
  ])();

const BACKGROUND: Readonly<Record<string, () => Promise<unknown>>> = {
  cpu: () => profiler.profile({ seconds: 1 }),
  trace: () => profiler.trace({ seconds: 1 }),
  past: () => profiler.past(1_000),
  allocs: () => profiler.lookup('allocs', { deltaSeconds: 1 }),
  lookup: () => profiler.lookup(pick(profiler.names), { debug: below(3), gc: below(2) }),
  snapshot: async () => {
    // A snapshot takes a second, which would leave little time for other steps.
    if (below(4) === 0) await finished((await profiler.heapSnapshot()).resume());
  },
  abort: () => profiler.profile({ seconds: 1, signal: AbortSignal.timeout(below(200)) }).catch(() => undefined),
  thread: async () => {
    const thread = startThread();
    await sleep(below(800));
    await thread.terminate();
  },
  reopen: async () => {
    const closing = profiler.close();
    profiler = open();
    await closing;
  },
};

const running = new Set<Promise<unknown>>();
for (const end = performance.now() + seconds * 1_000; performance.now() < end; ) {
  const name = pick([...Object.keys(pick([STALLS, BACKGROUND])), 'thread']);
  if (isMainThread) writeSync(1, `${name}\n`);
  STALLS[name]?.(below(200));
  // Captures refuse each other with errors that have codes. Any other error ends the program.
  const task = BACKGROUND[name]?.().catch((error: unknown) => {
    if (!isSteppeError(error)) throw error;
  });
  if (task !== undefined) running.add(task);
  if (below(3) > 0) await sleep(below(20));
}
if (below(2) === 0) {
  repeatFor(below(200), () => 0);
  process.exit(0);
}
await Promise.all(running);
await profiler.close();
