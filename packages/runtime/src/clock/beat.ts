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

let isSetting = false;

/** Whether the timer that is being created is a beat. Each beat replaces its timer, so recording their origins would keep an idle process busy. */
export const isSettingBeat = (): boolean => isSetting;

/** Sets the timer of one beat. It is a ticker, because a clock tells polling from deadlines by the kind of timer. */
export function setBeat(clock: Clock, ms: number, callback: () => void): Timer {
  isSetting = true;
  try {
    return clock.setTicker(ms, callback);
  } finally {
    isSetting = false;
  }
}

/** A ticker that pauses for {@link untilBeatMs}. */
export function onBeat(clock: Clock, intervalMs: number, callback: () => void): Timer {
  const tick = (): void => {
    timer.cancel();
    timer = setBeat(clock, untilBeatMs(clock, intervalMs), tick);
    callback();
  };
  let timer = setBeat(clock, untilBeatMs(clock, intervalMs), tick);
  return { cancel: () => timer.cancel() };
}
