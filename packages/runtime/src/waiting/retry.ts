import { sleep, type Clock } from '../clock/clock.js';
import type { Random } from '../random/random.js';
import { Backoff, type BackoffOptions } from './backoff.js';

interface RetryOptions {
  readonly clock: Clock;
  readonly backoff: BackoffOptions;
  /** Adds jitter. */
  readonly random?: Random | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Including the first; default: unlimited. */
  readonly maxAttempts?: number;
  /** Default: every error is retried. */
  readonly isRetryable?: (error: unknown) => boolean;
  /** Called before each delay. `failures` counts from 1. */
  readonly onRetry?: (error: unknown, next: { readonly failures: number; readonly delayMs: number }) => void;
}

/** Repeats `attempt` until it succeeds. Rejects with its last error, or with the signal's reason. */
export async function retry<T>(options: RetryOptions, attempt: () => Promise<T>): Promise<T> {
  const { clock, random, signal, maxAttempts = Number.POSITIVE_INFINITY, isRetryable, onRetry } = options;
  const backoff = new Backoff(options.backoff, random);
  for (;;) {
    signal?.throwIfAborted();
    try {
      return await attempt();
    } catch (error) {
      signal?.throwIfAborted();
      if (backoff.failures + 1 >= maxAttempts || isRetryable?.(error) === false) throw error;
      const delayMs = backoff.next();
      onRetry?.(error, { failures: backoff.failures, delayMs });
      await sleep(clock, delayMs, signal && { signal });
    }
  }
}
