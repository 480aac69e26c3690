import type { TaskHookContext } from '@steppe/client';
import type { VaultSettings } from '@steppe/config/internal';
import { decodeValue } from '@steppe/domain/decoding/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import * as v from 'valibot';
import { isOutage, VaultRefusal, type VaultApi } from '../connection/vault-api.js';
import type { Grant, HeldToken } from './token-life.js';

export interface TokenRequestsDeps {
  readonly api: VaultApi;
  readonly settings: Pick<VaultSettings, 'createFromRole' | 'jwtAuthBackendPath'>;
  readonly task: Pick<TaskHookContext, 'task' | 'tokenOf' | 'requestToken'>;
}

const IDENTITY = 'vault_default';
const LOGIN_TIMEOUT_MS = 60_000;
/** Short, because a login may have to wait for it. */
const LOOKUP_TIMEOUT_MS = 2_000;
/** It has to fit into a header and into the environment. */
export const VALID_TOKEN = v.pipe(v.string(), v.regex(/^[!-~]{1,16384}$/));
/** Vault responds with 400 if it cannot fetch the region's public keys. */
const KEYS_UNAVAILABLE = /fetching keys|get keys failed|error configuring token validator|JWKS caches/i;
/** With `jwks_pairs`, Vault says this both if the region's address is unreachable and if the key has been removed. */
const KEY_NOT_FOUND = /no key found with kid/i;
/** Refusals that a new JWT may overcome: this one has expired, or its signing key has been removed. */
const STALE_IDENTITY = /signature|expired|not yet valid|issued in the future/i;
/** The servers and Vault may need a moment to agree on a new signing key. */
const MAX_STALE_REFUSALS = 3;

const GRANT = v.object({ lease_duration: v.pipe(v.number(), v.safeInteger(), v.minValue(0)), renewable: v.boolean() });
const LOGIN_REPLY = v.object({ auth: v.object({ client_token: VALID_TOKEN, ...GRANT.entries }) });
const RENEWAL_REPLY = v.object({ auth: GRANT });

/** A login that would fail again. */
export class LoginRefused extends VaultRefusal {
  constructor(reason: string, summary: string = reason) {
    super(400, `failed to derive Vault token for identity ${IDENTITY}: ${reason}`, summary);
  }
}

/** Logs one task in, and renews its token. */
export class TokenRequests {
  readonly #deps: TokenRequestsDeps;
  #staleRefusals = 0;
  #needsNewIdentity = false;

  constructor(deps: TokenRequestsDeps) {
    this.#deps = deps;
  }

  /** Rejects with {@link LoginRefused}, or with any other error if a later attempt may succeed. */
  async login(signal: AbortSignal): Promise<Grant & { readonly value: string }> {
    const { api, settings, task } = this.#deps;
    const role = task.task().vault?.role || settings.createFromRole;
    const body = { jwt: await this.#obtainIdentity(), role };
    const path = `auth/${settings.jwtAuthBackendPath}/login`;
    const options = { signal, publicKeys: ['role'], timeoutMs: LOGIN_TIMEOUT_MS };
    const response = await api
      .send({ method: 'PUT', lane: 'token', path, body, ...options })
      .catch((error: unknown) => Promise.reject(this.#classify(error)));
    this.#staleRefusals = 0;
    this.#needsNewIdentity = false;
    const { auth } = decodeValue(LOGIN_REPLY, response, { describe });
    return { value: auth.client_token, ...grantOf(auth) };
  }

  async renew({ value, lifetimeMs }: HeldToken, options: { signal: AbortSignal; timeoutMs: number }): Promise<Grant> {
    const body = { increment: Math.ceil(lifetimeMs / 1_000) };
    const request = { path: 'auth/token/renew-self', token: value, body, ...options };
    const response = await this.#deps.api.send({ method: 'PUT', lane: 'token', ...request });
    return grantOf(decodeValue(RENEWAL_REPLY, response, { describe }).auth);
  }

  /** Resolves if Vault accepts the token. */
  async lookUp({ value }: HeldToken, signal: AbortSignal): Promise<void> {
    const options = { signal, timeoutMs: LOOKUP_TIMEOUT_MS };
    await this.#deps.api.send({
      method: 'GET',
      lane: 'token',
      path: 'auth/token/lookup-self',
      token: value,
      ...options,
    });
  }

  /** Agents do not store identities, so a restarted one may have to ask the servers. */
  async #obtainIdentity(): Promise<string> {
    const { task } = this.#deps;
    const known = this.#needsNewIdentity ? undefined : task.tokenOf(IDENTITY);
    const jwt =
      known ??
      (await task.requestToken(IDENTITY).catch((error: unknown) => {
        const reason = `the servers did not sign the task's identity: ${errorMessage(error)}`;
        throw isSteppeError(error, 'SIGNING_REFUSED') ? new LoginRefused(reason) : new Error(reason, { cause: error });
      }));
    if (jwt === undefined) throw new LoginRefused('the task has no such identity');
    return jwt;
  }

  #classify(error: unknown): unknown {
    if (!(error instanceof VaultRefusal) || isOutage(error) || KEYS_UNAVAILABLE.test(error.summary)) return error;
    if (KEY_NOT_FOUND.test(error.summary)) {
      this.#needsNewIdentity = true;
      return error;
    }
    if (STALE_IDENTITY.test(error.summary)) {
      this.#needsNewIdentity = true;
      this.#staleRefusals += 1;
      if (this.#staleRefusals <= MAX_STALE_REFUSALS) return error;
    }
    return new LoginRefused(`failed to login with JWT: ${error.message}`, error.summary);
  }
}

const grantOf = (auth: v.InferOutput<typeof GRANT>): Grant => ({
  ttlMs: auth.lease_duration * 1_000,
  isRenewable: auth.renewable,
});

const describe = (keys: readonly string[]): string => `the response of Vault has no valid ${keys.join('.')}`;
