// Runs histories with one fault switched on, or none. It is bundled with the faulty sources.
import { createHash } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { parentPort } from 'node:worker_threads';
import type { History } from '../history.js';
import { simulate } from '../simulate.js';

export interface Trial {
  readonly history: History;
  readonly fault?: number;
}

export interface Verdict {
  readonly promise: string | undefined;
  /** A digest of all that was stored. */
  readonly writes: string;
  readonly commits: number;
  readonly reached: ReadonlySet<string>;
  /** The faults that would have changed a value. */
  readonly effective: ReadonlySet<number>;
}

async function run({ history, fault }: Trial): Promise<Verdict> {
  const effective = new Set<number>();
  const plant = (id: number, right: unknown, wrong: unknown): unknown => {
    if (right !== wrong) effective.add(id);
    return id === fault ? wrong : right;
  };
  Object.assign(globalThis, { plant });
  const hash = createHash('sha1');
  let commits = 0;
  const onCommit = (commit: object): void => {
    commits += 1;
    hash.update(JSON.stringify(commit));
  };
  const { violation, reached } = await simulate(history, { onCommit });
  // An unhandled rejection ends the thread only then, and must not count against the next fault.
  await setImmediate();
  return { promise: violation?.promise, writes: hash.digest('hex'), commits, reached, effective };
}

Object.assign(globalThis, { plant: (_: number, right: unknown): unknown => right });
parentPort?.on('message', (trial: Trial) => void run(trial).then((verdict) => parentPort?.postMessage(verdict, [])));
