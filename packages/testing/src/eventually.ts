import { setTimeout as pause } from 'node:timers/promises';

/** Time between two checks, in milliseconds. */
const PAUSE_MS = { min: 25, max: 250 } as const;

/**
 * Repeats `check` until it no longer throws, to wait for another process. Checks less often the longer it takes, so that
 * the other process gets most of the CPU time. After the timeout, fails with the last error of `check`.
 */
export async function eventually<T>(withinMs: number, check: () => T | Promise<T>): Promise<T> {
  const begunMs = performance.now();
  for (;;) {
    try {
      return await check();
    } catch (error) {
      const waitedMs = performance.now() - begunMs;
      if (waitedMs > withinMs) throw error;
      await pause(Math.min(Math.max(waitedMs / 10, PAUSE_MS.min), PAUSE_MS.max));
    }
  }
}
