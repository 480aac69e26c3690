import type { Random } from '../random/random.js';

export interface BackoffOptions {
  /** Delay after the first failure, in milliseconds. */
  readonly baseMs: number;
  /** Longest delay, in milliseconds. */
  readonly maxMs: number;
  /** Range of the jitter factor applied to each delay; default 0.5 to 1. */
  readonly spread?: readonly [from: number, to: number];
}

/**
 * The delay after a number of consecutive failures, from 1, for callers that keep the count themselves.
 * @param jitter - a random number from 0 to 1. Without it, the delay is exact.
 */
export function backoffMs(options: BackoffOptions, failures: number, jitter?: number): number {
  const { baseMs, maxMs, spread: [from, to] = [0.5, 1] } = options;
  const wholeMs = Math.min(maxMs, baseMs * 2 ** Math.min(failures - 1, 30));
  return jitter === undefined ? wholeMs : wholeMs * (from + jitter * (to - from));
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
    this.#failures += 1;
    return backoffMs(this.#options, this.#failures, this.#random?.next());
  }

  /** Resets the delay after a success. */
  reset(): void {
    this.#failures = 0;
  }
}
