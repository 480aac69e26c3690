import type { Clock } from '@steppe/runtime';

/** Calls a contribution. Rejects at the timeout or when the signal is aborted, even if the contribution ignores that. */
export async function withDeadline<T>(
  call: (signal: AbortSignal) => T | Promise<T>,
  { clock, timeoutMs, signal }: { readonly clock: Clock; readonly timeoutMs: number; readonly signal?: AbortSignal },
): Promise<T> {
  signal?.throwIfAborted();
  const end = new AbortController();
  const abort = (): void => end.abort(signal?.reason);
  signal?.addEventListener('abort', abort, { once: true });
  const timer = clock.setTimer(Math.max(timeoutMs, 0), () =>
    end.abort(new Error(`timed out after ${Math.round(timeoutMs)} ms`)),
  );
  try {
    return await new Promise<T>((resolve, reject) => {
      end.signal.addEventListener('abort', () => reject(end.signal.reason as Error), { once: true });
      Promise.resolve(call(end.signal)).then(resolve, reject);
    });
  } finally {
    timer.cancel();
    signal?.removeEventListener('abort', abort);
  }
}
