import type { Clock, Timer } from '@steppe/runtime';

/** Time to read heartbeats that arrived while this process was blocked. */
const GRACE_MS = 50;

/** The heartbeat with which a task announces that its profiler may block the event loop. */
export const LONG_BEAT = '~';
const LONG_BEAT_MS = 30_000;

export const overdueReason = (heartbeatMs: number): string =>
  `no heartbeat for ${heartbeatMs} ms: raise config.heartbeat if the program may block its event loop for longer`;

/** Calls back when a heartbeat is overdue. */
export class Watchdog {
  readonly #ms: number;
  readonly #clock: Clock;
  readonly #stopped: () => void;
  #lastMs: number;
  #timer: Timer | undefined;

  /** @param ms - maximum time between heartbeats; 0 disables the watchdog */
  constructor(ms: number, clock: Clock, stopped: () => void) {
    this.#ms = ms;
    this.#clock = clock;
    this.#stopped = stopped;
    this.#lastMs = clock.monotonic();
    if (ms > 0) this.#wait(ms);
  }

  /** @param isLong - whether the next heartbeat gets extra time */
  beat(isLong = false): void {
    this.#lastMs = this.#clock.monotonic() + (isLong ? LONG_BEAT_MS : 0);
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** @param isLate - whether this is the final wait before calling back */
  #wait(ms: number, isLate = false): void {
    const since = this.#lastMs;
    this.#timer = this.#clock.setTimer(ms, () => {
      const leftMs = this.#lastMs + this.#ms - this.#clock.monotonic();
      if (leftMs > 0) this.#wait(Math.min(leftMs, this.#ms));
      else if (isLate && since === this.#lastMs) this.#stopped();
      else this.#wait(GRACE_MS, true);
    });
  }
}
