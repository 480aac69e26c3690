const WINDOW_MS = 10_000;

/** Staggers the first heartbeats of nodes when a whole fleet registers at once. */
export class HeartbeatStagger {
  readonly #maxPerSecond: number;
  /** Monotonic milliseconds. */
  readonly #times: number[] = [];

  constructor({ maxHeartbeatsPerSecond }: { readonly maxHeartbeatsPerSecond: number }) {
    this.#maxPerSecond = maxHeartbeatsPerSecond;
  }

  /** Records a registration. @returns the window for its first heartbeat, milliseconds */
  record(nowMs: number): number {
    while (nowMs - (this.#times[0] ?? nowMs) >= WINDOW_MS) this.#times.shift();
    this.#times.push(nowMs);
    return Math.min(WINDOW_MS, Math.round((this.#times.length / this.#maxPerSecond) * 1_000));
  }
}
