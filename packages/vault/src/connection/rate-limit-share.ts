import type { Clock } from '@steppe/runtime';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { VaultRefusal, type VaultRequest } from './vault-api.js';

const TOO_MANY_REQUESTS = 429;
/** Covers the longest pause before a login, or the read of a missing secret, is retried. */
const RETRY_MS = 20_000;
/** How long a refusal is remembered. It also bounds how long reads are held back without asking Vault. */
const MEMORY_MS = 120_000;
/** A task may be this many reads ahead of the others, so small templates are rarely held back. */
const MAX_LEAD = 8;

/** The requests of one lane and token, since Vault's rate limit first refused one of them. */
interface Sender {
  reads: number;
  refusedAtMs: number;
  /** Whether the latest request was refused, so that a retry is expected. */
  isWaiting: boolean;
}

/**
 * Divides Vault's rate limit, which counts all requests of an address together, between the tasks of a node. While a
 * refused request awaits its retry, tasks that have read much more are held back. Tasks that Vault has not refused are
 * never held back, because a limit may apply to only one path or role.
 */
export class RateLimitShare {
  readonly #clock: Clock;
  readonly #senders = new Map<string, Sender>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** @throws VaultRefusal for a read that is held back; if it waited here, it would keep the turn that others need */
  async run<T>({ lane = 'read', token = '' }: VaultRequest, send: () => Promise<T>): Promise<T> {
    const key = `${lane} ${token}`;
    this.#forgetOld();
    const known = this.#senders.get(key);
    if (known !== undefined && lane === 'read') {
      if (this.#isAhead(known)) {
        // Thousands of queued reads would otherwise fail in one turn of the event loop.
        await nextTurn();
        throw new VaultRefusal(TOO_MANY_REQUESTS, "Vault's rate limit is exceeded, and other requests go first");
      }
      known.reads += 1;
    }
    try {
      const result = await send();
      if (known !== undefined) known.isWaiting = false;
      return result;
    } catch (error) {
      if (error instanceof VaultRefusal && error.status === TOO_MANY_REQUESTS) {
        const reads = this.#senders.get(key)?.reads ?? 0;
        // A new entry, so that the success of a request that was sent earlier does not end the wait.
        this.#senders.set(key, { reads, refusedAtMs: this.#clock.monotonic(), isWaiting: true });
      } else if (known !== undefined) known.isWaiting = false;
      throw error;
    }
  }

  #isAhead({ reads }: Sender): boolean {
    const sinceMs = this.#clock.monotonic() - RETRY_MS;
    return [...this.#senders.values()].some(
      (other) => other.isWaiting && other.refusedAtMs > sinceMs && reads > other.reads + MAX_LEAD,
    );
  }

  #forgetOld(): void {
    const sinceMs = this.#clock.monotonic() - MEMORY_MS;
    for (const [key, { refusedAtMs }] of this.#senders) if (refusedAtMs <= sinceMs) this.#senders.delete(key);
  }
}
