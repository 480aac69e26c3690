import { statusOf } from '@steppe/api/internal';
import { SystemClock } from '@steppe/runtime';
import { retry, withSignals } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { messagesTo, type Session } from '../progress.js';

/**
 * Passes on the values of a watch through outages of any length, for commands that run until they are interrupted.
 * Rejects when the signal aborts or the agent refuses the request.
 */
export function keepWatching<T>(
  watch: (options: { readonly signal: AbortSignal }) => AsyncIterable<T>,
  onValue: (value: T) => void,
  { say, signal }: { readonly say: (line: string) => void; readonly signal: AbortSignal },
): Promise<void> {
  let isFailing = false;
  const onRetry = (error: unknown): void => {
    if (!isFailing) say(`==> Cannot watch for changes; retrying: ${errorMessage(error)}`);
    isFailing = true;
  };
  const isRetryable = (error: unknown): boolean => [0, 429].includes(statusOf(error)) || statusOf(error) >= 500;
  const backoff = { baseMs: 250, maxMs: 2_000 };
  return retry({ clock: new SystemClock(), backoff, signal, isRetryable, onRetry }, async () => {
    for await (const value of watch({ signal })) {
      if (isFailing) say('==> Watching for changes again');
      isFailing = false;
      onValue(value);
    }
  });
}

/** The first value of a watch that passes a test. */
export function watchUntil<T>(
  { report, signal }: Session,
  watch: (options: { readonly signal: AbortSignal }) => AsyncIterable<T>,
  isDone: (value: T) => boolean,
): Promise<T> {
  const done = new AbortController();
  const say = messagesTo(report, 'notice');
  return new Promise<T>((resolve, reject) => {
    const look = (value: T): void => void (isDone(value) && resolve(value));
    withSignals([signal, done.signal], (either) => keepWatching(watch, look, { say, signal: either })).catch(reject);
  }).finally(() => done.abort());
}
