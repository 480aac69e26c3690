import type { Clock, Timer } from './clock.js';

/** Timers of Node.js can fire this much too soon. */
export const EARLY_MS = 2;

/**
 * The pause until the next multiple of the interval on the monotonic clock, but at least half an interval. Waking up
 * costs an idle process more than most checks do, and checks that pause this long wake up together.
 */
export function untilBeatMs(clock: Clock, intervalMs: number): number {
  const leftMs = intervalMs - (clock.monotonic() % intervalMs);
  return Math.ceil(leftMs < EARLY_MS ? leftMs + intervalMs : Math.max(leftMs, intervalMs / 2));
}

/** A ticker that pauses for {@link untilBeatMs}. */
export function onBeat(clock: Clock, intervalMs: number, callback: () => void): Timer {
  const tick = (): void => {
    timer.cancel();
    timer = clock.setTicker(untilBeatMs(clock, intervalMs), tick);
    callback();
  };
  // A clock tells polling from deadlines by the kind of timer.
  let timer = clock.setTicker(untilBeatMs(clock, intervalMs), tick);
  return { cancel: () => timer.cancel() };
}
