import type { Clock } from '@steppe/runtime';

/** Makes the wall clock jump. Timers and the monotonic clock go on as before. */
export function shiftClock(clock: Clock, ms: number): void {
  const now = clock.now.bind(clock);
  clock.now = () => now() + ms;
}
