import type { Clock } from '@steppe/runtime';

export interface CallLimits {
  readonly clock: Clock;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** Calls code of an extension. Rejects on timeout or abort, even if that code ignores its signal. */
export async function callWithin<T>(
  call: (options: { readonly signal: AbortSignal }) => T | Promise<T>,
  { clock, timeoutMs, signal }: CallLimits,
): Promise<T> {
  signal.throwIfAborted();
  const own = new AbortController();
  const aborted = new Promise<never>((_, reject) => {
    own.signal.addEventListener('abort', () => reject(own.signal.reason as Error), { once: true });
  });
  const onAbort = (): void => own.abort(signal.reason);
  signal.addEventListener('abort', onAbort, { once: true });
  const timer = clock.setTimer(timeoutMs, () => own.abort(new Error(`timed out after ${timeoutMs} ms`)));
  try {
    return await Promise.race([aborted, call({ signal: own.signal })]);
  } finally {
    timer.cancel();
    signal.removeEventListener('abort', onAbort);
  }
}
