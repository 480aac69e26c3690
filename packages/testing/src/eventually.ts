import { setTimeout as pause } from 'node:timers/promises';

/** Time between two checks, in milliseconds. */
const PAUSE_MS = { min: 25, max: 250 } as const;
/** A check that starts a program costs far more than a request, so it is followed by a pause of twice its duration, up to this. */
const MAX_PAUSE_AFTER_SLOW_CHECK_MS = 2_000;
/** Jest's environment provides the default timeout of the file's tier. */
const TIMEOUT_OF_TIER = Symbol.for('steppe.waitMs');
const TIMEOUT_OUTSIDE_OF_JEST_MS = 120_000;

type Check<T> = () => T | Promise<T>;

/**
 * Repeats `check` until it no longer throws, to wait for another process. Checks less often the longer it takes, so that
 * the other process gets most of the CPU time. After the timeout, fails with the last error of `check`.
 */
export function eventually<T>(check: Check<T>): Promise<T>;
/** @param withinMs - for waits of several minutes, and for benchmarks. In a test, a time below the default is an error. */
export function eventually<T>(withinMs: number, check: Check<T>): Promise<T>;
export async function eventually<T>(...args: [Check<T>] | [number, Check<T>]): Promise<T> {
  const defaultMs = (globalThis as { [TIMEOUT_OF_TIER]?: number })[TIMEOUT_OF_TIER];
  const [withinMs, check] = args.length === 1 ? [defaultMs ?? TIMEOUT_OUTSIDE_OF_JEST_MS, args[0]] : args;
  if (defaultMs !== undefined && withinMs < defaultMs) {
    throw new RangeError(`a wait of ${withinMs} ms fails on a busy machine; leave it out to wait ${defaultMs} ms`);
  }
  const begunMs = performance.now();
  for (;;) {
    const checkedMs = performance.now();
    try {
      return await check();
    } catch (error) {
      const waitedMs = performance.now() - begunMs;
      if (waitedMs > withinMs) throw error;
      const restMs = Math.min(2 * (performance.now() - checkedMs), MAX_PAUSE_AFTER_SLOW_CHECK_MS);
      await pause(Math.max(Math.min(waitedMs / 10, PAUSE_MS.max), PAUSE_MS.min, restMs));
    }
  }
}
