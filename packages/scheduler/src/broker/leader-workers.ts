import type { Clock } from '@steppe/runtime';

/** The leader's workers count as busy if none has taken or asked for an evaluation for this long. */
export const BUSY_MS = 100;
/** They also do if an evaluation has waited for this long. */
const MAX_WAIT_MS = 2_000;
/** A worker with an older request must ask again. Its server may have died since, and would hold the evaluation for a minute. */
export const FRESH_REQUEST_MS = 500;

/**
 * Tells when the workers of other servers are needed. An evaluation costs more there: it takes several calls to the
 * leader, and a thread that would otherwise not start.
 */
export class LeaderWorkers {
  readonly #clock: Clock;
  /** By evaluation type. */
  readonly #seenAtMs = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** A worker of the leader has asked for evaluations of these types, or has got one. */
  didSee(types: readonly string[]): void {
    const nowMs = this.#clock.monotonic();
    for (const type of types) this.#seenAtMs.set(type, nowMs);
  }

  /** @param enqueuedAt - when the next evaluation of the type was enqueued, by the clock's `monotonic()` */
  areBusy(type: string, enqueuedAt: number): boolean {
    const nowMs = this.#clock.monotonic();
    return nowMs - (this.#seenAtMs.get(type) ?? -Infinity) >= BUSY_MS || nowMs - enqueuedAt >= MAX_WAIT_MS;
  }
}
