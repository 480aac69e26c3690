import { isSameDigest, secretDigest } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import { ClockWatch } from '@steppe/runtime/internal';
import type { Indexed, StateReader, StateStore, StateTransaction } from '@steppe/state';
import { JOIN_TOKENS, type JoinToken } from '@steppe/state/internal';
import type { Secret } from '@steppe/values';

/** How long an expired token is remembered, so that its holder learns why it is refused. */
const RETENTION_MS = 7 * 86_400_000;
/** Keeps a transaction small. */
const MAX_COLLECTED = 32;

type Role = JoinToken['role'];
type StoredToken = Omit<JoinToken, 'createIndex' | 'modifyIndex'>;

interface NewJoinToken
  extends Pick<JoinToken, 'id' | 'role' | 'nodePool' | 'nodeClass' | 'datacenter' | 'description' | 'caPin'> {
  readonly secret: Secret;
  readonly ttlMs: number;
}

/** The CA with which a server issues certificates. */
interface IssuingCa {
  readonly pin: string;
  readonly validFromMs: number;
}

/** The join tokens of a region. Forgotten ones are deleted with the next new token, so that no timer is needed. */
export class JoinTokens {
  readonly #state: StateStore;
  readonly #clock: Clock;
  readonly #watch: ClockWatch;

  constructor({ state, clock }: { readonly state: StateStore; readonly clock: Clock }) {
    this.#state = state;
    this.#clock = clock;
    this.#watch = new ClockWatch(clock);
  }

  /** @throws what a transaction throws */
  create({ secret, ttlMs, ...given }: NewJoinToken): Promise<Indexed<StoredToken>> {
    const createdAtMs = this.#clock.now();
    const times = { createdAtMs, expiresAtMs: createdAtMs + ttlMs, revokedAtMs: 0 };
    const token = { ...given, ...times, digest: secretDigest(secret) };
    return this.#state.transact((tx) => {
      this.#collect(tx);
      tx.put(JOIN_TOKENS, token);
      return token;
    });
  }

  /** The tokens of some roles, oldest first. */
  list(reader: StateReader, roles: readonly Role[]): readonly JoinToken[] {
    return reader
      .rows(JOIN_TOKENS)
      .filter((token) => roles.includes(token.role) && !this.#isForgotten(token))
      .toSorted((a, b) => a.createIndex - b.createIndex);
  }

  /** Idempotent. @returns the token; `undefined` if none of these roles has the id @throws what a transaction throws */
  revoke(id: string, roles: readonly Role[]): Promise<Indexed<StoredToken | undefined>> {
    return this.#state.transact((tx) => {
      const token = this.#get(tx, id);
      if (token === undefined || !roles.includes(token.role)) return undefined;
      if (token.revokedAtMs > 0) return token;
      const revoked = { ...token, revokedAtMs: this.#clock.now() };
      tx.put(JOIN_TOKENS, revoked);
      return revoked;
    });
  }

  /** The token with an id, whatever its status, if the secret is right. */
  find(reader: StateReader, id: string, secret: Secret): JoinToken | undefined {
    const token = this.#get(reader, id);
    const digest = secretDigest(secret);
    return token !== undefined && isSameDigest(token.digest, digest) ? token : undefined;
  }

  statusOf({ revokedAtMs, expiresAtMs }: StoredToken): 'active' | 'expired' | 'revoked' {
    if (revokedAtMs > 0) return 'revoked';
    return this.#clock.now() < expiresAtMs ? 'active' : 'expired';
  }

  /** Whether the CA has changed since a token was created. The pin in its text proves nothing: the holder can rewrite it. */
  predates({ caPin, createdAtMs }: StoredToken, ca: IssuingCa): boolean {
    return caPin === undefined ? createdAtMs < ca.validFromMs : caPin !== ca.pin;
  }

  /** Gives the tokens of earlier releases a pin, so that they end with this CA. @throws what a transaction throws */
  async pinTo(ca: IssuingCa): Promise<void> {
    const lacksPin = (token: JoinToken): boolean =>
      token.caPin === undefined && this.statusOf(token) === 'active' && !this.predates(token, ca);
    await this.#state.catchUp();
    for (const { id } of this.#state.snapshot().rows(JOIN_TOKENS).filter(lacksPin)) {
      await this.#state.transact((tx) => {
        const token = tx.get(JOIN_TOKENS, id);
        if (token !== undefined && lacksPin(token)) tx.put(JOIN_TOKENS, { ...token, caPin: ca.pin });
      });
    }
  }

  #get(reader: StateReader, id: string): JoinToken | undefined {
    const token = reader.get(JOIN_TOKENS, id);
    return token === undefined || this.#isForgotten(token) ? undefined : token;
  }

  #isForgotten({ expiresAtMs }: JoinToken, nowMs: number = this.#clock.now()): boolean {
    return nowMs > expiresAtMs + RETENTION_MS;
  }

  #collect(tx: StateTransaction): void {
    const nowMs = this.#watch.cautiousNow();
    const forgotten = tx.rows(JOIN_TOKENS).filter((token) => this.#isForgotten(token, nowMs));
    for (const { id } of forgotten.slice(0, MAX_COLLECTED)) tx.delete(JOIN_TOKENS, id);
  }
}
