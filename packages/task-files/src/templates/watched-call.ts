import { Backoff, sleep } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { InvalidCall } from '../calls/task-caller.js';
import type { CallResult } from './agent-functions.js';
import type { WatchedSourceDeps } from './watched-source.js';

interface Listener {
  readonly answered: (json: string) => void;
  /** @param attempts - how many have failed in a row; infinite if a retry is pointless */
  readonly failed: (reason: string, attempts: number) => void;
}

/** Calls a function until it succeeds, and again after each TTL, until the signal is aborted. Never rejects. */
export async function watchCall(
  call: () => Promise<CallResult>,
  { answered, failed }: Listener,
  { clock, random, retry, share, signal }: WatchedSourceDeps & { readonly signal: AbortSignal },
): Promise<void> {
  const backoff = new Backoff({ baseMs: retry.backoffMs, maxMs: retry.maxBackoffMs, spread: [1, 1.25] }, random);
  let attempts = 0;
  while (!signal.aborted) {
    try {
      const { body, ttlMs } = await share.query(call, signal);
      if (signal.aborted) return;
      answered(body);
      if (ttlMs === undefined) return;
      attempts = 0;
      backoff.reset();
      await sleep(clock, ttlMs, { signal });
    } catch (error) {
      if (signal.aborted) return;
      if (error instanceof InvalidCall) return failed(error.message, Number.POSITIVE_INFINITY);
      attempts += 1;
      failed(errorMessage(error), attempts);
      await sleep(clock, backoff.next(), { signal }).catch(() => undefined);
    }
  }
}
