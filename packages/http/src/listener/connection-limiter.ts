import type { Clock } from '@steppe/runtime';
import { TokenBucket } from '@steppe/runtime/internal';

/**
 * Decision on a new connection. `silent` closes it without a reply, because replies to rejected connections are
 * rate-limited.
 */
export type Admission = 'admitted' | 'refused' | 'silent';

/** Limits the replies to rejected connections. */
const REPLY_RATE = { burst: 100, perSecond: 10 };

/** Counts open connections by source address and rejects those over the limit. */
export class ConnectionLimiter {
  readonly #limit: number;
  readonly #open = new Map<string, number>();
  readonly #replies: TokenBucket;

  /** @param limit - connections per address; 0 is unlimited */
  constructor({ limit }: { readonly limit: number }, { clock }: { readonly clock: Clock }) {
    this.#limit = limit;
    this.#replies = new TokenBucket(REPLY_RATE, clock);
  }

  admit(address: string): Admission {
    const open = this.#open.get(address) ?? 0;
    if (this.#limit > 0 && open >= this.#limit) return this.#replies.tryTake() ? 'refused' : 'silent';
    this.#open.set(address, open + 1);
    return 'admitted';
  }

  /** Must be called once for every admitted connection that closes. */
  release(address: string): void {
    const open = (this.#open.get(address) ?? 1) - 1;
    if (open === 0) this.#open.delete(address);
    else this.#open.set(address, open);
  }
}
