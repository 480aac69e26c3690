import { deadlineSignal } from './deadline.js';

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
  const attempt = deadlineSignal(expectedMs + MAX_SILENCE_MS, signal);
  const timer = setTimeout(onSilence, expectedMs + PATIENCE_MS);
  try {
    return await read(attempt);
  } catch (error) {
    throw attempt.aborted ? new Error(NOT_RESPONDING) : error;
  } finally {
    clearTimeout(timer);
  }
}

/** Message about an agent that accepts requests but does not respond. */
export const NOT_RESPONDING = 'The agent is not responding.';
