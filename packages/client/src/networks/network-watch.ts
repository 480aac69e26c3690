import type { Clock, Logger } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';

const INTERVAL_MS = 10_000;

export interface NetworkWatchDeps {
  /** Repairs what the groups share. */
  readonly reconcile: () => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Checks the networks of groups periodically, for as long as there are any. */
export class NetworkWatch {
  readonly #checks = new Set<() => void>();
  readonly #duties: readonly Duty[];

  constructor(deps: NetworkWatchDeps) {
    const every = { intervalMs: INTERVAL_MS, delayMs: INTERVAL_MS, retry: { baseMs: INTERVAL_MS, maxMs: INTERVAL_MS } };
    // A slow repair does not hold up the checks.
    this.#duties = [
      new Duty({ ...every, task: 'check group networks', round: () => this.#checks.forEach((check) => check()) }, deps),
      new Duty({ ...every, task: 'repair group networks', round: () => deps.reconcile() }, deps),
    ];
  }

  /** @param check - called in every round, until it is deleted */
  add(check: () => void): void {
    if (this.#checks.size === 0) for (const duty of this.#duties) duty.start();
    this.#checks.add(check);
  }

  delete(check: () => void): void {
    this.#checks.delete(check);
    if (this.#checks.size === 0) for (const duty of this.#duties) void duty.stop();
  }
}
