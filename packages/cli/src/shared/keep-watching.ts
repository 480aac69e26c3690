import { UnexpectedResponse } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { retry } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { CliIo } from './cli-io.js';

/** The status of a failed request; 0 if it got no response. */
export const statusOf = (error: unknown): number => (error instanceof UnexpectedResponse ? error.status : 0);

/**
 * Passes on the values of a watch through outages of any length, for commands that run until they are interrupted.
 * Rejects when the signal aborts or the agent refuses the request.
 */
export function keepWatching<T>(
  watch: (options: { readonly signal: AbortSignal }) => AsyncIterable<T>,
  onValue: (value: T) => void,
  { io, signal }: { readonly io: CliIo; readonly signal: AbortSignal },
): Promise<void> {
  let isFailing = false;
  const onRetry = (error: unknown): void => {
    if (!isFailing) io.writeError(`==> Cannot watch for changes; retrying: ${errorMessage(error)}\n`);
    isFailing = true;
  };
  const isRetryable = (error: unknown): boolean => [0, 429].includes(statusOf(error)) || statusOf(error) >= 500;
  const backoff = { baseMs: 250, maxMs: 2_000 };
  return retry({ clock: new SystemClock(), backoff, signal, isRetryable, onRetry }, async () => {
    for await (const value of watch({ signal })) {
      if (isFailing) io.writeError('==> Watching for changes again\n');
      isFailing = false;
      onValue(value);
    }
  });
}
