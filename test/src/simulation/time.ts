import type { Clock, Timer } from '@steppe/runtime';
import { SimClock } from '@steppe/runtime/simulation';

export const SECOND = 1_000;
export const MINUTE = 60 * SECOND;
export const HOUR = 60 * MINUTE;
export const DAY = 24 * HOUR;

/** Tickers up to this period only poll. */
const MAX_POLL_MS = 5 * SECOND;
const MAX_SKIPPED_MS = 2 * HOUR;

/**
 * The virtual time of a region. An idle day has half a million heartbeats and ticks that change nothing, so polling is
 * suspended while nothing happens, and slow tickers skip ticks. All other timers are exact.
 */
export class RegionTime {
  readonly clock = new SimClock(Date.UTC(2031, 0, 6));
  /** For heartbeats and leases. */
  readonly polling = new SuspendableClock(this.clock);
  #activeAtMs = 0;

  /** Time since the last write. */
  get idleMs(): number {
    return this.clock.monotonic() - this.#activeAtMs;
  }

  didWrite(): void {
    this.#activeAtMs = this.clock.monotonic();
    this.polling.runFor(MAX_POLL_MS + SECOND);
  }

  /** A view of `base` for one process, whose timers end with it. */
  createClock(process: { readonly isAlive: boolean }, base: Clock): Clock {
    return {
      now: () => base.now(),
      monotonic: () => base.monotonic(),
      setTimer: (ms, callback) => base.setTimer(ms, () => process.isAlive && callback()),
      setTicker: (ms, callback) => {
        const tick = (): void => (process.isAlive ? callback() : ticker.cancel());
        const ticker = ms <= MAX_POLL_MS ? this.polling.setTicker(ms, tick) : this.#slowTicker(ms, tick);
        return ticker;
      },
    };
  }

  #slowTicker(ms: number, callback: () => void): Timer {
    let tickedAtMs = 0;
    return this.clock.setTicker(ms, () => {
      if (this.clock.monotonic() - tickedAtMs < Math.min(this.idleMs / 2, MAX_SKIPPED_MS)) return;
      tickedAtMs = this.clock.monotonic();
      callback();
    });
  }
}

interface Suspendable {
  dueMs: number;
  timer: Timer | undefined;
  readonly fire: () => void;
}

/** A clock whose timers and monotonic time stand still unless it is told to run, as on a suspended machine. */
class SuspendableClock implements Clock {
  readonly #base: Clock;
  readonly #pending = new Set<Suspendable>();
  #suspendedMs = 0;
  #untilMs = 0;
  #isRunning = false;

  constructor(base: Clock) {
    this.#base = base;
  }

  now(): number {
    return this.#base.now();
  }

  monotonic(): number {
    return (this.#isRunning ? this.#base.monotonic() : this.#untilMs) - this.#suspendedMs;
  }

  setTimer(ms: number, callback: () => void): Timer {
    const timer = this.setTicker(ms, () => {
      timer.cancel();
      callback();
    });
    return timer;
  }

  setTicker(ms: number, callback: () => void): Timer {
    const fire = (): void => {
      entry.dueMs += ms;
      this.#arm(entry);
      callback();
    };
    const entry: Suspendable = { dueMs: this.monotonic() + ms, timer: undefined, fire };
    this.#pending.add(entry);
    if (this.#isRunning) this.#arm(entry);
    return {
      cancel: () => {
        entry.timer?.cancel();
        this.#pending.delete(entry);
      },
    };
  }

  runFor(ms: number): void {
    const nowMs = this.#base.monotonic();
    if (!this.#isRunning) {
      this.#suspendedMs += nowMs - this.#untilMs;
      this.#isRunning = true;
      for (const entry of this.#pending) this.#arm(entry);
      this.#base.setTimer(ms, () => this.#suspendIfDue());
    }
    this.#untilMs = Math.max(this.#untilMs, nowMs + ms);
  }

  #arm(entry: Suspendable): void {
    entry.timer = this.#base.setTimer(entry.dueMs - this.monotonic(), entry.fire);
  }

  #suspendIfDue(): void {
    const leftMs = this.#untilMs - this.#base.monotonic();
    this.#isRunning = leftMs > 0;
    if (this.#isRunning) this.#base.setTimer(leftMs, () => this.#suspendIfDue());
    else for (const { timer } of this.#pending) timer?.cancel();
  }
}
