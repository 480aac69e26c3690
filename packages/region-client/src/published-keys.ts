import { signedTokenInvalid } from '@steppe/acl/internal';
import { API_AUDIENCE } from '@steppe/domain/internal';
import { decodeJson, JSON_OBJECT } from '@steppe/domain/decoding/internal';
import type { Clock } from '@steppe/runtime';
import { errorMessage, type Secret } from '@steppe/values';
import { createLocalJWKSet, errors, jwtVerify, type JWTVerifyGetKey } from 'jose';
import * as v from 'valibot';

/** `jose` validates each key when it is used. */
const KEY_SET = v.object({ keys: v.array(JSON_OBJECT) });

interface PublishedKeysDeps {
  /** Fetches the body of `/.well-known/jwks.json`. */
  readonly fetchKeys: () => Promise<string>;
  readonly clock: Clock;
}

/** Tolerated clock skew between the agents that sign and verify a token, milliseconds. */
export const CLOCK_LEEWAY_MS = 60_000;

/** A removed key is accepted for at most this long while servers can be reached, milliseconds. */
const MAX_AGE_MS = 60_000;

/** Verifies workload identities with the region's public keys, on an agent that has no copy of the state. */
export class PublishedKeys {
  readonly #deps: PublishedKeysDeps;
  #known: { readonly keys: JWTVerifyGetKey; readonly atMs: number } | undefined;
  /** Shared by all waiting callers, so that any number of unknown keys causes one request at a time. */
  #loading: Promise<JWTVerifyGetKey> | undefined;

  constructor(deps: PublishedKeysDeps) {
    this.#deps = deps;
  }

  /**
   * @returns the id of the allocation that the token was signed for
   * @throws ACL_TOKEN_MALFORMED, and what `fetchKeys` throws
   */
  async verify(token: Secret): Promise<string> {
    const currentDate = new Date(this.#deps.clock.now());
    const expected = { audience: API_AUDIENCE, currentDate, clockTolerance: CLOCK_LEEWAY_MS / 1_000 };
    const { payload } = await jwtVerify(token.reveal(), this.#keyOf, expected).catch((error: unknown) => {
      throw error instanceof errors.JOSEError ? signedTokenInvalid(errorMessage(error)) : error;
    });
    const id = payload['nomad_allocation_id'];
    if (typeof id !== 'string') throw signedTokenInvalid('invalid claims: not a workload identity');
    return id;
  }

  readonly #keyOf: JWTVerifyGetKey = async (...token) => {
    const known = this.#known;
    if (known === undefined) return (await this.#load())(...token);
    if (this.#deps.clock.monotonic() - known.atMs > MAX_AGE_MS) {
      // Tasks keep their access to this agent during an outage of the servers.
      return (await this.#load().catch(() => known.keys))(...token);
    }
    try {
      return await known.keys(...token);
    } catch (error) {
      if (!(error instanceof errors.JWKSNoMatchingKey)) throw error;
      // The key may have been rotated.
      return (await this.#load())(...token);
    }
  };

  #load(): Promise<JWTVerifyGetKey> {
    const { fetchKeys, clock } = this.#deps;
    this.#loading ??= fetchKeys()
      .then((text) => {
        const keys = createLocalJWKSet(decodeJson(KEY_SET, text, { subject: 'the key set' }));
        this.#known = { keys, atMs: clock.monotonic() };
        return keys;
      })
      .finally(() => (this.#loading = undefined));
    return this.#loading;
  }
}
