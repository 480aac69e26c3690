import type { Clock } from './clock.js';
import { sleep } from './clock.js';

const TURN_MS = 5;

/** Splits long work into time slices, so that it does not block the event loop. */
export class Turns {
  readonly #clock: Clock;
  readonly #ms: number;
  #begunMs: number;

  /** @param ms - length of a slice in milliseconds */
  constructor(clock: Clock, ms = TURN_MS) {
    this.#clock = clock;
    this.#ms = ms;
    this.#begunMs = clock.monotonic();
  }

  /** Whether the current slice is used up, so that the caller should yield. */
  get isOver(): boolean {
    return this.#clock.monotonic() - this.#begunMs >= this.#ms;
  }

  /** Yields to the event loop and starts a new slice. Rejects with the signal's reason. */
  async next(options: { readonly signal?: AbortSignal } = {}): Promise<void> {
    await sleep(this.#clock, 0, options);
    this.#begunMs = this.#clock.monotonic();
  }
}
