import type { Clock, Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';

/** After this time, a withdrawn key is no longer accepted. */
const FRESH_MS = 5 * 60_000;
/** How long a copy bridges an outage of the provider. */
const USABLE_MS = 60 * 60_000;
/** Anybody can cause fetches: after a burst, each must wait for a cooldown. */
const BURST = 4;
const COOLDOWN_MS = 3_000;

/** A cached document of a provider. Concurrent readers share one fetch. */
export class RemoteDocument<T> {
  readonly #fetch: () => Promise<T>;
  readonly #clock: Clock;
  readonly #logger: Logger;
  #copy: { readonly value: T; readonly fetchedAt: number } | undefined;
  #failure: unknown;
  #fetching: Promise<void> | undefined;
  /** When the cooldowns of all fetches so far have passed. */
  #cooledAt = Number.NEGATIVE_INFINITY;

  constructor(fetch: () => Promise<T>, { clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
    this.#fetch = fetch;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** @throws the error of the last fetch, if there is no usable copy */
  async read(): Promise<T> {
    if (this.#ageMs < FRESH_MS) return this.#usable();
    const updated = this.#update();
    // During an outage, not every login waits for the timeout.
    if (this.#failure === undefined || this.#ageMs >= USABLE_MS) await updated;
    return this.#usable();
  }

  /**
   * Fetches the document again, unless it is cooling down.
   * @throws the error of the last fetch, if that has failed
   */
  async refresh(): Promise<T> {
    await this.#update();
    if (this.#failure !== undefined) throw this.#failure as Error;
    return this.#usable();
  }

  get #ageMs(): number {
    return this.#clock.monotonic() - (this.#copy?.fetchedAt ?? Number.NEGATIVE_INFINITY);
  }

  #usable(): T {
    if (this.#copy === undefined || this.#ageMs >= USABLE_MS) throw this.#failure as Error;
    return this.#copy.value;
  }

  async #update(): Promise<void> {
    const now = this.#clock.monotonic();
    if (this.#fetching === undefined && this.#cooledAt - now <= (BURST - 1) * COOLDOWN_MS) {
      this.#cooledAt = Math.max(this.#cooledAt, now) + COOLDOWN_MS;
      this.#fetching = this.#fetchCopy().finally(() => {
        this.#fetching = undefined;
      });
    }
    await this.#fetching;
  }

  async #fetchCopy(): Promise<void> {
    try {
      this.#copy = { value: await this.#fetch(), fetchedAt: this.#clock.monotonic() };
      this.#failure = undefined;
    } catch (error) {
      if (this.#failure === undefined) this.#logger.warn('identity provider failed', { error: errorMessage(error) });
      this.#failure = error;
    }
  }
}
