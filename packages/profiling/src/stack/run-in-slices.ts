import type { Steps } from '@steppe/runtime/internal';
import { setImmediate } from 'node:timers/promises';

const SLICE_MS = 2;
/** Where other work makes the turns long, a slice gets this share of that time. A profile would otherwise take minutes. */
const BUSY = { share: 1 / 4, maxMs: 40 };

let lastTurn: Promise<void> = Promise.resolve();

/** Resolves in a turn of the event loop that no other caller gets, so that the work of parallel profiles does not add up. */
export const ownTurn = (): Promise<void> => (lastTurn = lastTurn.then(() => setImmediate()));

/** Runs long work, and lets the event loop serve others between slices of real time. */
export async function runInSlices<T>(steps: Steps<T>): Promise<T> {
  for (;;) {
    const leftMs = performance.now();
    await ownTurn();
    const nowMs = performance.now();
    const endMs = nowMs + Math.max(SLICE_MS, Math.min(BUSY.maxMs, (nowMs - leftMs) * BUSY.share));
    do {
      const { done, value } = steps.next();
      if (done === true) return value;
    } while (performance.now() < endMs);
  }
}
