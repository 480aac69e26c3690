/** Longer than a leader election, milliseconds. */
const PATIENCE_MS = 6_000;
/** Connections to dead hosts never close by themselves. */
const MAX_SILENCE_MS = 30_000;

export interface ReadWithTimeoutOptions {
  readonly signal: AbortSignal;
  /** How long the agent may block before it responds, milliseconds. */
  readonly expectedMs: number;
  /** Called when the response is overdue. It may still arrive. */
  readonly onSilence: () => void;
}

/**
 * Sends a request, and reports when the response is overdue.
 * @throws an `Error` on timeout
 */
export async function readWithTimeout<T>(
  read: (signal: AbortSignal) => Promise<T>,
  { signal, expectedMs, onSilence }: ReadWithTimeoutOptions,
): Promise<T> {
  const attempt = new AbortController();
  const stop = (): void => attempt.abort();
  signal.addEventListener('abort', stop);
  const timers = [setTimeout(onSilence, expectedMs + PATIENCE_MS), setTimeout(stop, expectedMs + MAX_SILENCE_MS)];
  try {
    return await read(attempt.signal);
  } catch (error) {
    throw attempt.signal.aborted ? new Error(NOT_RESPONDING) : error;
  } finally {
    for (const timer of timers) clearTimeout(timer);
    signal.removeEventListener('abort', stop);
  }
}

/** Message about an agent that accepts requests but does not respond. */
export const NOT_RESPONDING = 'The agent is not responding.';
