import { signedTokenInvalid } from '@steppe/acl/internal';
import type { Clock } from '@steppe/runtime';
import { LRUCache } from '@steppe/values/internal';
import { hash } from 'node:crypto';
import type { Authenticated, AuthenticatorChain } from './authenticator-chain.js';

export interface AuthenticationCacheDeps {
  readonly chain: Pick<AuthenticatorChain, 'authenticate'>;
  readonly clock: Clock;
}

const ACCEPTED = { size: 4_096, ttlMs: 30_000 } as const;
const REJECTED = { size: 1_024, ttlMs: 1_000 } as const;
const MAX_PENDING = 256;

type Entries<T> = LRUCache<string, { readonly value: T; readonly untilMs: number }>;

/** Caches the results of authenticators by the digest of the token. Concurrent requests share a call. */
export class AuthenticationCache {
  readonly #deps: AuthenticationCacheDeps;
  readonly #accepted: Entries<Authenticated> = new LRUCache({ max: ACCEPTED.size });
  /** Separate, so that a flood of invalid tokens does not evict the valid ones. */
  readonly #rejected: Entries<Promise<Authenticated | undefined>> = new LRUCache({ max: REJECTED.size });
  readonly #pending = new Map<string, Promise<Authenticated | undefined>>();

  constructor(deps: AuthenticationCacheDeps) {
    this.#deps = deps;
  }

  /** Returns a cached principal synchronously. @throws ACL_TOKEN_MALFORMED */
  authenticate(token: string): Authenticated | Promise<Authenticated | undefined> {
    const key = hash('sha256', token, 'hex');
    const known = this.#fresh(this.#accepted, key) ?? this.#fresh(this.#rejected, key) ?? this.#pending.get(key);
    if (known !== undefined) return known;
    // A flood of invalid tokens must not lock out one that was valid before.
    if (this.#pending.size >= MAX_PENDING && !this.#accepted.has(key)) {
      throw signedTokenInvalid('too many tokens are being verified; try again');
    }
    const result = this.#deps.chain.authenticate(token);
    this.#pending.set(key, result);
    const settle = (accepted?: Authenticated): void => {
      this.#pending.delete(key);
      if (accepted === undefined) this.#store(this.#rejected, key, result, REJECTED.ttlMs);
      else this.#store(this.#accepted, key, accepted, this.#ttlOf(accepted));
    };
    result.then(settle, () => settle());
    return result;
  }

  /** The authenticator is asked again at the expiry, because it may have extended the session. */
  #ttlOf({ principal: { expiresAtMs = Number.POSITIVE_INFINITY } }: Authenticated): number {
    const leftMs = expiresAtMs - this.#deps.clock.now();
    return leftMs > 0 ? Math.min(leftMs, ACCEPTED.ttlMs) : REJECTED.ttlMs;
  }

  #fresh<T>(entries: Entries<T>, key: string): T | undefined {
    const entry = entries.get(key);
    return entry !== undefined && this.#deps.clock.monotonic() < entry.untilMs ? entry.value : undefined;
  }

  #store<T>(entries: Entries<T>, key: string, value: T, ttlMs: number): void {
    entries.set(key, { value, untilMs: this.#deps.clock.monotonic() + ttlMs });
  }
}
