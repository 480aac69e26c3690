import { Deferred, sleep, type Clock } from '@steppe/runtime';
import { backoffMs, peerTimers, raceDeadline } from '@steppe/runtime/internal';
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

const POLLS = { baseMs: 20, maxMs: 1_000 };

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
  const reached = new Deferred<void>();
  const unlisten = onDidChange(() => {
    if (current() >= index) reached.resolve();
  });
  const reason = (): Error => stateBehind(index, timeoutMs);
  await raceDeadline({ clock: peerTimers(clock), timeoutMs, reason, signals: [signal] }, () => reached.promise).finally(
    unlisten,
  );
}

async function poll(
  index: number,
  current: () => number,
  { timeoutMs, signal, clock }: AwaitIndexOptions & AwaitIndexDeps,
): Promise<void> {
  const deadline = clock.monotonic() + timeoutMs;
  for (let polls = 1; current() < index; polls += 1) {
    const leftMs = deadline - clock.monotonic();
    if (leftMs <= 0) throw stateBehind(index, timeoutMs);
    await sleep(clock, Math.min(backoffMs(POLLS, polls), leftMs), { signal });
  }
}
