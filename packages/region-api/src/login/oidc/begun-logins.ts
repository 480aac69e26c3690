import type { Clock } from '@steppe/runtime';
import { Secret } from '@steppe/values';
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { loginError } from '../errors.js';

const LIFETIME_MS = 10 * 60_000;
/** Only verified users add to these. Beyond it, the provider alone refuses the codes of the oldest. */
const MAX_COMPLETED = 100_000;
/** The expiry and a random number, then one tag each for method, nonce and redirect URI. */
const STATE = /^st_(([0-9a-f]{12})[0-9a-f]{32})([0-9a-f]{24})([0-9a-f]{24})([0-9a-f]{24})$/;

/** What both requests of a login must agree on. */
export interface LoginTerms {
  /** Identifies the auth method and its provider. */
  readonly method: string;
  readonly nonce: string;
  readonly redirectUri: string;
}

export interface BegunLogin {
  readonly state: string;
  /** For PKCE. */
  readonly verifier: Secret;
}

/**
 * Logins between `auth-url` and `complete-auth`. Anybody can begin one, so nothing is stored for it: its `state` has the
 * expiry and is authenticated with a root key. Every leader of the region can therefore complete it. Only the memory of
 * completed logins ends with the process; after that, a replay fails because the provider accepts each code once.
 */
export class BegunLogins {
  readonly #clock: Clock;
  /** The times until which the states are kept, oldest first. */
  readonly #completed = new Map<string, number>();
  readonly #completing = new Set<string>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  begin(terms: LoginTerms, key: Secret): BegunLogin {
    const expiry = Math.floor(this.#clock.now() + LIFETIME_MS).toString(16);
    const id = expiry.padStart(12, '0') + randomBytes(16).toString('hex');
    return { state: `st_${id}${tagsOf(key, id, terms).join('')}`, verifier: verifierOf(key, id) };
  }

  /**
   * Runs `verify` for a login that was begun with these terms and one of these keys. Its success uses the login up.
   * @throws OIDC_REQUEST_UNKNOWN, OIDC_EXCHANGE_FAILED
   */
  async complete<T>(
    request: LoginTerms & { readonly state: string },
    keys: readonly Secret[],
    verify: (login: BegunLogin) => Promise<T>,
  ): Promise<T> {
    const login = this.#open(request, keys);
    const { state } = login;
    if (this.#completed.has(state) || this.#completing.has(state)) {
      throw loginError('OIDC_REQUEST_UNKNOWN', 'the login was used already');
    }
    this.#completing.add(state);
    try {
      const result = await verify(login);
      this.#remember(state);
      return result;
    } finally {
      this.#completing.delete(state);
    }
  }

  #open({ state, ...terms }: LoginTerms & { readonly state: string }, keys: readonly Secret[]): BegunLogin {
    const [, id = '', expiry = '', ...given] = STATE.exec(state) ?? [];
    for (const key of id === '' ? [] : keys) {
      const matches = tagsOf(key, id, terms).map((tag, at) =>
        timingSafeEqual(Buffer.from(tag), Buffer.from(given[at] ?? '')),
      );
      if (!matches.includes(true)) continue;
      const [isSameMethod, isSameNonce, isSameRedirect] = matches;
      if (isSameNonce !== true) throw loginError('OIDC_REQUEST_UNKNOWN', 'the state belongs to another nonce');
      if (isSameMethod !== true) {
        throw loginError('OIDC_REQUEST_UNKNOWN', 'the login began with another auth method, provider or client');
      }
      if (isSameRedirect !== true) throw loginError('OIDC_EXCHANGE_FAILED', 'the login began with another RedirectURI');
      if (this.#clock.now() >= Number.parseInt(expiry, 16)) {
        throw loginError('OIDC_REQUEST_UNKNOWN', `the login has expired after ${LIFETIME_MS / 60_000} minutes`);
      }
      return { state, verifier: verifierOf(key, id) };
    }
    throw loginError('OIDC_EXCHANGE_FAILED', 'no OIDC request found for client nonce and state');
  }

  #remember(state: string): void {
    const now = this.#clock.now();
    // A login from a server whose clock is ahead expires later.
    this.#completed.set(state, now + 2 * LIFETIME_MS);
    for (const [oldest, keptUntil] of this.#completed) {
      if (keptUntil > now && this.#completed.size <= MAX_COMPLETED) break;
      this.#completed.delete(oldest);
    }
  }
}

const derive = (key: Secret, ...parts: readonly string[]): Buffer =>
  createHmac('sha256', key.reveal())
    .update(JSON.stringify(['steppe login', ...parts]))
    .digest();

/** Separate tags tell which term differs. */
const tagsOf = (key: Secret, id: string, terms: LoginTerms): readonly string[] =>
  (['method', 'nonce', 'redirectUri'] as const).map((name) =>
    derive(key, name, id, terms[name]).toString('hex', 0, 12),
  );

const verifierOf = (key: Secret, id: string): Secret => new Secret(derive(key, 'verifier', id).toString('base64url'));
