// Runs inside of tasks.
import { createRequire } from 'node:module';
import type * as V8 from 'node:v8';
import { runInNewContext } from 'node:vm';

let v8: typeof V8 | undefined;
/** Loads it on first use, so that tasks start without it. */
const loadV8 = (): typeof V8 => (v8 ??= createRequire(process.execPath)('node:v8') as typeof V8);

export const readHeap = (): V8.HeapInfo => loadV8().getHeapStatistics();

/** Runs one full collection at once. The inspector's method runs several, in a later turn of the event loop. */
export function collectGarbage(): void {
  if (globalThis.gc !== undefined) return globalThis.gc();
  loadV8().setFlagsFromString('--expose-gc');
  try {
    runInNewContext('gc()');
  } finally {
    loadV8().setFlagsFromString('--no-expose-gc');
  }
}
