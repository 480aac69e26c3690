import type { Random } from '../random/random.js';

export interface BackoffOptions {
  /** Delay after the first failure, in milliseconds. */
  readonly baseMs: number;
  /** Longest delay, in milliseconds. */
  readonly maxMs: number;
  /** Range of the jitter factor applied to each delay; default 0.5 to 1. */
  readonly spread?: readonly [from: number, to: number];
}

/** Exponential backoff: the delay doubles with each consecutive failure. */
export class Backoff {
  readonly #options: BackoffOptions;
  readonly #random: Random | undefined;
  #failures = 0;

  /** @param random - adds jitter, so that peers do not retry in lockstep. Without it, delays are exact. */
  constructor(options: BackoffOptions, random?: Random) {
    this.#options = options;
    this.#random = random;
  }

  /** Number of failures since the last reset. */
  get failures(): number {
    return this.#failures;
  }

  /** Counts another failure. @returns the delay before the next attempt, in milliseconds */
  next(): number {
    const { baseMs, maxMs, spread: [from, to] = [0.5, 1] } = this.#options;
    const wholeMs = Math.min(maxMs, baseMs * 2 ** Math.min(this.#failures, 30));
    this.#failures += 1;
    return this.#random === undefined ? wholeMs : wholeMs * (from + this.#random.next() * (to - from));
  }

  /** Resets the delay after a success. */
  reset(): void {
    this.#failures = 0;
  }
}
