import type { Steps } from '@steppe/runtime/internal';
import { setImmediate } from 'node:timers/promises';

const SLICE_MS = 2;

/** Runs long work, and lets the event loop serve others between slices of real time. */
export async function runInSlices<T>(steps: Steps<T>): Promise<T> {
  for (let since = performance.now(); ; ) {
    const { done, value } = steps.next();
    if (done === true) return value;
    if (performance.now() - since < SLICE_MS) continue;
    await setImmediate();
    since = performance.now();
  }
}
