import type { Clock } from '@steppe/runtime';
import { sleep } from '@steppe/runtime';
import { stateBehind } from '../errors.js';

export interface AwaitIndexOptions {
  /** Maximum wait, in milliseconds. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

interface AwaitIndexDeps {
  readonly clock: Clock;
  /** Subscribes to changes of the state, and returns a function that unsubscribes. Without it, the index is polled. */
  readonly onDidChange?: (listener: () => void) => () => void;
}

const FIRST_POLL_MS = 20;
const LONGEST_POLL_MS = 1_000;

/**
 * Waits until a state reaches an index. If it already has, this succeeds even with an aborted signal.
 * @throws STATE_BEHIND on timeout; the signal's reason when it aborts
 */
export async function awaitIndex(
  index: number,
  current: () => number,
  options: AwaitIndexOptions & AwaitIndexDeps,
): Promise<void> {
  if (current() >= index) return;
  const { timeoutMs, signal, clock, onDidChange } = options;
  if (onDidChange === undefined) return poll(index, current, options);
  signal.throwIfAborted();
  return new Promise((resolve, reject) => {
    const end = (settle: () => void): void => {
      timer.cancel();
      unlisten();
      signal.removeEventListener('abort', abort);
      settle();
    };
    const abort = (): void => end(() => reject(signal.reason));
    const timer = clock.setTimer(timeoutMs, () => end(() => reject(stateBehind(index, timeoutMs))));
    const unlisten = onDidChange(() => {
      if (current() >= index) end(resolve);
    });
    signal.addEventListener('abort', abort);
  });
}

async function poll(
  index: number,
  current: () => number,
  { timeoutMs, signal, clock }: AwaitIndexOptions & AwaitIndexDeps,
): Promise<void> {
  const deadline = clock.monotonic() + timeoutMs;
  for (let pollMs = FIRST_POLL_MS; current() < index; pollMs = Math.min(2 * pollMs, LONGEST_POLL_MS)) {
    const leftMs = deadline - clock.monotonic();
    if (leftMs <= 0) throw stateBehind(index, timeoutMs);
    await sleep(clock, Math.min(pollMs, leftMs), { signal });
  }
}
