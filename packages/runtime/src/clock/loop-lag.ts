import { untilBeatMs } from './beat.js';
import type { Clock, Timer } from './clock.js';

/** A lag that is a sign of load. Shorter ones are common in an idle process on a busy machine. */
const STALL_MS = 100;
/** How long measurements stay frequent after a sign of load. */
const ALERT_MS = 2_000;

export interface LoopLagDeps {
  readonly clock: Clock;
  /** Called with every measurement, in milliseconds. */
  readonly onLag: (ms: number) => void;
  /** Reveals load that has not delayed a measurement. */
  readonly isBusy?: () => boolean;
}

/** Measures how late timers fire, which is how long the event loop was blocked. It measures less often without load. */
export class LoopLag {
  readonly #deps: LoopLagDeps;
  readonly #intervals: { readonly busyMs: number; readonly quietMs: number };
  #timer: Timer | undefined;
  #alertUntilMs = Number.NEGATIVE_INFINITY;

  constructor(deps: LoopLagDeps, intervals = { busyMs: 100, quietMs: 250 }) {
    this.#deps = deps;
    this.#intervals = intervals;
  }

  start(): void {
    const { clock, onLag, isBusy } = this.#deps;
    const { busyMs, quietMs } = this.#intervals;
    const startMs = clock.monotonic();
    if (startMs >= this.#alertUntilMs && isBusy?.() === true) this.#alertUntilMs = startMs + ALERT_MS;
    const waitMs = startMs < this.#alertUntilMs ? busyMs : untilBeatMs(clock, quietMs);
    this.#timer = clock.setTimer(waitMs, () => {
      const nowMs = clock.monotonic();
      const lagMs = Math.max(0, nowMs - startMs - waitMs);
      if (lagMs >= STALL_MS) this.#alertUntilMs = nowMs + ALERT_MS;
      this.start();
      onLag(lagMs);
    });
  }

  stop(): void {
    this.#timer?.cancel();
  }
}
