import { Backoff, type Clock, type Random } from '@steppe/runtime';
import type { JoinResolver } from './join-resolver.js';

interface QueryFinderDeps {
  readonly resolver: Pick<JoinResolver, 'resolve'>;
  readonly clock: Clock;
  readonly random: Random;
}

const BACKOFF = { baseMs: 2_000, maxMs: 60_000 };
/** A node that has not searched for this long has had a server meanwhile. */
const RESET_MS = 120_000;

/** Finds the servers of a client agent. All nodes lose their servers at once, and share the rate limit of a cloud's API. */
export class QueryFinder {
  readonly #entries: readonly string[];
  readonly #deps: QueryFinderDeps;
  readonly #backoff: Backoff;
  #addresses: readonly string[] = [];
  /** On the monotonic clock. */
  #nextLookupMs = Number.NEGATIVE_INFINITY;

  constructor(entries: readonly string[], deps: QueryFinderDeps) {
    this.#entries = entries;
    this.#deps = deps;
    this.#backoff = new Backoff(BACKOFF, deps.random);
  }

  /** Between two lookups, it yields the last addresses again, because their servers may still be starting. */
  async *find({ signal }: { readonly signal: AbortSignal }): AsyncGenerator<readonly string[]> {
    const { clock, resolver } = this.#deps;
    const overdueMs = clock.monotonic() - this.#nextLookupMs;
    if (overdueMs > RESET_MS) this.#backoff.reset();
    if (overdueMs >= 0) {
      const { addresses } = await resolver.resolve(this.#entries, signal);
      if (addresses.length > 0) this.#addresses = addresses;
      this.#nextLookupMs = clock.monotonic() + this.#backoff.next();
    }
    if (this.#addresses.length > 0) yield this.#addresses;
  }
}
