import type { Clock, Timer } from '@steppe/runtime';
import { SimClock } from '@steppe/runtime/simulation';

/** Virtual time in a process that can be stalled. */
export class StallingClock implements Clock {
  readonly #clock = new SimClock();
  #isStalled = false;
  /** Callbacks of the timers that have become due during the stall. */
  readonly #overdue = new Set<() => void>();

  /** Number of timers and tickers that have neither fired nor been cancelled. */
  get pending(): number {
    return this.#clock.pending;
  }

  now(): number {
    return this.#clock.now();
  }

  monotonic(): number {
    return this.#clock.monotonic();
  }

  setTimer(ms: number, callback: () => void): Timer {
    return this.#held(callback, (fire) => this.#clock.setTimer(ms, fire));
  }

  setTicker(ms: number, callback: () => void): Timer {
    return this.#held(callback, (fire) => this.#clock.setTicker(ms, fire));
  }

  advance(ms: number): Promise<void> {
    return this.#clock.advance(ms);
  }

  /** Lets time pass without timers, and then fires the overdue ones. @param first - runs before them, like waiting input */
  async stall(ms: number, first?: () => Promise<unknown>): Promise<void> {
    this.#isStalled = true;
    await this.#clock.advance(ms);
    await first?.();
    this.#isStalled = false;
    for (const fire of this.#overdue) {
      this.#overdue.delete(fire);
      fire();
    }
    await this.#clock.advance(0);
  }

  #held(callback: () => void, schedule: (fire: () => void) => Timer): Timer {
    const fire = (): void => (this.#isStalled ? void this.#overdue.add(fire) : callback());
    const timer = schedule(fire);
    return {
      cancel: () => {
        timer.cancel();
        this.#overdue.delete(fire);
      },
    };
  }
}
