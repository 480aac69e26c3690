import { setTimeout as pause } from 'node:timers/promises';

/** Time between two checks, in milliseconds. */
const PAUSE_MS = { min: 25, max: 250 } as const;
/** The default timeout is long enough for an overloaded machine, and shorter than Jest's, which would hide the last error. */
const TIMEOUT_MS = 120_000;

type Check<T> = () => T | Promise<T>;

/**
 * Repeats `check` until it no longer throws, to wait for another process. Checks less often the longer it takes, so that
 * the other process gets most of the CPU time. After the timeout, fails with the last error of `check`.
 */
export function eventually<T>(check: Check<T>): Promise<T>;
/** @param withinMs - for waits of several minutes, and for benchmarks. A test never shortens the default. */
export function eventually<T>(withinMs: number, check: Check<T>): Promise<T>;
export async function eventually<T>(...args: [Check<T>] | [number, Check<T>]): Promise<T> {
  const [withinMs, check] = args.length === 1 ? [TIMEOUT_MS, args[0]] : args;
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
