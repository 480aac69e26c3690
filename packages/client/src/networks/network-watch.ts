import type { Clock, Logger, Timer } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';

const INTERVAL_MS = 10_000;

export interface NetworkWatchDeps {
  /** Repairs what the groups share. */
  readonly reconcile: () => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Checks the networks of groups periodically, for as long as there are any. */
export class NetworkWatch {
  readonly #deps: NetworkWatchDeps;
  readonly #checks = new Set<() => void>();
  #ticker: Timer | undefined;
  #isBusy = false;

  constructor(deps: NetworkWatchDeps) {
    this.#deps = deps;
  }

  /** @param check - called in every round, until it is deleted */
  add(check: () => void): void {
    this.#checks.add(check);
    this.#ticker ??= this.#deps.clock.setTicker(INTERVAL_MS, () => void this.#runChecks());
  }

  delete(check: () => void): void {
    this.#checks.delete(check);
    if (this.#checks.size > 0) return;
    this.#ticker?.cancel();
    this.#ticker = undefined;
  }

  async #runChecks(): Promise<void> {
    for (const check of this.#checks) check();
    if (this.#isBusy) return;
    this.#isBusy = true;
    try {
      await this.#deps.reconcile();
    } catch (error) {
      this.#deps.logger.warn('failed to repair group networks', { error: errorMessage(error) });
    }
    this.#isBusy = false;
  }
}
