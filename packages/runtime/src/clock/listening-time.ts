import type { Clock } from './clock.js';

/**
 * Monotonic time that stands still while the process is stalled, for deadlines by which a peer must have been heard.
 * Its owner calls `tick` from a timer. Sockets are read between two ticks, however late they are.
 */
export class ListeningTime {
  readonly #clock: Clock;
  /** The most that the time between two ticks counts for. */
  readonly #maxStepMs: number;
  #tickedMs: number;
  #tickedWallMs: number;
  #stalledMs = 0;

  /** @param periodMs - the longest interval between ticks without a stall */
  constructor(clock: Clock, periodMs: number) {
    this.#clock = clock;
    this.#maxStepMs = 2 * periodMs;
    this.#tickedMs = clock.monotonic();
    this.#tickedWallMs = clock.now();
  }

  /** Total length of the stalls until the last tick, in milliseconds. */
  get stalledMs(): number {
    return this.#stalledMs;
  }

  /** Milliseconds since an arbitrary start. */
  now(): number {
    return Math.min(this.#clock.monotonic(), this.#tickedMs + this.#maxStepMs) - this.#stalledMs;
  }

  /** @returns for how many milliseconds the process was stalled since the last tick */
  tick(): number {
    const [nowMs, wallMs] = [this.#clock.monotonic(), this.#clock.now()];
    const stalledMs = Math.max(0, nowMs - this.#tickedMs - this.#maxStepMs);
    // The monotonic clock of a suspended machine stands still by itself, so only the wall clock shows the gap.
    const suspendedMs = wallMs - this.#tickedWallMs - this.#maxStepMs;
    this.#stalledMs += stalledMs;
    this.#tickedMs = nowMs;
    this.#tickedWallMs = wallMs;
    return Math.max(stalledMs, suspendedMs);
  }
}
