import { sleep, type Clock } from './clock.js';

const SLICE_MS = 5;

/** Splits long work into time slices, so that it does not block the event loop. */
export class TimeSlicer {
  readonly #clock: Clock;
  readonly #ms: number;
  #startedMs: number;

  /** @param ms - length of a slice in milliseconds */
  constructor(clock: Clock, ms = SLICE_MS) {
    this.#clock = clock;
    this.#ms = ms;
    this.#startedMs = clock.monotonic();
  }

  /** Whether the current slice is used up, so that the caller should yield. */
  get isOver(): boolean {
    return this.#clock.monotonic() - this.#startedMs >= this.#ms;
  }

  /** Yields to the event loop and starts a new slice. Rejects with the signal's reason. */
  async next(options: { readonly signal?: AbortSignal } = {}): Promise<void> {
    await sleep(this.#clock, 0, options);
    this.#startedMs = this.#clock.monotonic();
  }
}
