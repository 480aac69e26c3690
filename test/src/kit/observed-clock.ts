import { SystemClock, type Clock, type Timer } from '@steppe/runtime';
import { eventually } from '@steppe/testing';

export const HOUR_MS = 3_600_000;

interface Pending {
  readonly ms: number;
  readonly run: () => void;
}

/**
 * The system clock, except that a test can fire timers early. A test configures a duration of hours, which nothing else
 * has, fires the timers of that length and observes what they cause.
 */
export class ObservedClock implements Clock {
  readonly #system = new SystemClock();
  readonly #pending = new Set<Pending>();
  readonly #held: readonly number[];
  #shiftMs = 0;

  /** @param held - lengths of timers that only fire when the test says so */
  constructor(held: readonly number[] = []) {
    this.#held = held;
  }

  now(): number {
    return this.#system.now() + this.#shiftMs;
  }

  monotonic(): number {
    return this.#system.monotonic() + this.#shiftMs;
  }

  setTimer(ms: number, callback: () => void): Timer {
    const run = (): void => {
      timer.cancel();
      callback();
    };
    const timer = this.#track({ ms, run }, this.#system.setTimer(this.#held.includes(ms) ? HOUR_MS : ms, run));
    return timer;
  }

  setTicker(ms: number, run: () => void): Timer {
    return this.#track({ ms, run }, this.#system.setTicker(ms, run));
  }

  /** Moves the time forward without firing a timer. */
  shift(ms: number): void {
    this.#shiftMs += ms;
  }

  has(fromMs: number, toMs = fromMs): boolean {
    return this.#between(fromMs, toMs).length > 0;
  }

  /** Waits for a timer with a length in this range, and fires all such timers. */
  async fire(fromMs: number, toMs = fromMs): Promise<void> {
    await eventually(() => {
      const due = this.#between(fromMs, toMs);
      if (due.length === 0) throw new Error(`the agent has no timer of ${fromMs} to ${toMs} ms`);
      for (const each of due) if (this.#pending.has(each)) each.run();
    });
  }

  /** Fires the timers of about this length, which may have a jitter or be the rest of a deadline. */
  fireHours(hours: number): Promise<void> {
    return this.fire(hours * HOUR_MS * 0.99, hours * HOUR_MS * 1.26);
  }

  #between(fromMs: number, toMs: number): readonly Pending[] {
    return [...this.#pending].filter(({ ms }) => ms >= fromMs && ms <= toMs);
  }

  #track(pending: Pending, timer: Timer): Timer {
    this.#pending.add(pending);
    return {
      cancel: () => {
        this.#pending.delete(pending);
        timer.cancel();
      },
    };
  }
}
