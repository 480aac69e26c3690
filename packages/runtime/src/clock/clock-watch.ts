import { onBeat } from './beat.js';
import type { Clock, Timer } from './clock.js';

/** Smaller differences are ordinary skew, and are waited out. */
const TOLERANCE_MS = 10_000;
const POLL_MS = 1_000;
/** How long the clock must stay ahead before anything is deleted because of it. */
export const CLOCK_DOUBT_MS = 3_600_000;

/** Whether a past event is dated in the future. Either the clock that dated it was wrong, or this one is. */
export const isAhead = (eventMs: number, nowMs: number): boolean => eventMs - nowMs > TOLERANCE_MS;

/** Calls back within a second of each jump of the wall clock, which timers do not notice. */
export function onClockJump(clock: Clock, callback: () => void): Timer {
  const watch = new ClockWatch(clock);
  return onBeat(clock, POLL_MS, () => {
    if (watch.takeJumpMs() !== 0) callback();
  });
}

/** Compares the wall clock with the monotonic one whenever it is asked. A suspension looks like a jump forward. */
export class ClockWatch {
  readonly #clock: Clock;
  /** The wall clock minus the monotonic one. */
  #originMs: number;
  /** The origins before the recent jumps. */
  #earlier: readonly { readonly originMs: number; readonly untilMs: number }[] = [];
  #jumpMs = 0;
  readonly #seenAtMs = new WeakMap<object, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#originMs = clock.now() - clock.monotonic();
  }

  /** How far the clock has jumped since the last call; negative if it was set back. */
  takeJumpMs(): number {
    this.#compare();
    const jumpMs = this.#jumpMs;
    this.#jumpMs = 0;
    return jumpMs;
  }

  /** The time for decisions that cannot be undone. It follows a jump forward only after {@link CLOCK_DOUBT_MS}. */
  cautiousNow(): number {
    const nowMs = this.#compare();
    return nowMs - this.#earlier.reduce((most, { originMs }) => Math.max(most, this.#originMs - originMs), 0);
  }

  /** The time since the first call with this object. It has really passed, whatever any clock has shown. */
  seenForMs(row: object): number {
    const nowMs = this.#clock.monotonic();
    if (!this.#seenAtMs.has(row)) this.#seenAtMs.set(row, nowMs);
    return nowMs - (this.#seenAtMs.get(row) ?? nowMs);
  }

  /** The cautious age of an event in an immutable row. One that is dated in the future ages from its first sight. */
  ageMs(row: object, eventMs: number, nowMs: number = this.cautiousNow()): number {
    const isTimed = isAhead(eventMs, nowMs) || this.#seenAtMs.has(row);
    return isTimed ? Math.max(nowMs - eventMs, this.seenForMs(row)) : nowMs - eventMs;
  }

  /** @returns the wall clock */
  #compare(): number {
    const [nowMs, monotonicMs] = [this.#clock.now(), this.#clock.monotonic()];
    const jumpMs = nowMs - monotonicMs - this.#originMs;
    this.#earlier = this.#earlier.filter(({ untilMs }) => untilMs > monotonicMs);
    if (Math.abs(jumpMs) > TOLERANCE_MS) {
      this.#earlier = [...this.#earlier, { originMs: this.#originMs, untilMs: monotonicMs + CLOCK_DOUBT_MS }];
      this.#jumpMs += Math.round(jumpMs);
    }
    this.#originMs = nowMs - monotonicMs;
    return nowMs;
  }
}
