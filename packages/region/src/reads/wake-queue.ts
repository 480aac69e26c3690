import type { Clock } from '@steppe/runtime';

/** Time for woken queries in one event loop iteration, in milliseconds. */
const SLICE_MS = 5;
/** Maximum number of queries in one iteration. */
const BATCH_SIZE = 64;

/** Spreads the queries that one commit has woken over event loop iterations, in order, so that other work goes on. */
export class WakeQueue {
  readonly #clock: Clock;
  readonly #waiting = new Set<() => void>();
  #isScheduled = false;

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  /** Resolves when it is the caller's turn. */
  next(): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.add(resolve);
      if (this.#isScheduled) return;
      this.#isScheduled = true;
      // The other queries of the commit are already in the microtask queue.
      queueMicrotask(() => this.#schedule());
    });
  }

  /** Node runs a released query to its end before the next immediate, which therefore sees the time that it took. */
  #schedule(): void {
    const size = Math.min(this.#waiting.size, BATCH_SIZE);
    this.#isScheduled = size > 0;
    let startMs: number | undefined;
    for (let position = 1; position <= size; position += 1) {
      setImmediate(() => {
        const nowMs = this.#clock.monotonic();
        startMs ??= nowMs;
        if (nowMs - startMs < SLICE_MS) this.#releaseFirst();
        if (position === size) this.#schedule();
      });
    }
  }

  #releaseFirst(): void {
    const [release] = this.#waiting;
    if (release === undefined) return;
    this.#waiting.delete(release);
    release();
  }
}
