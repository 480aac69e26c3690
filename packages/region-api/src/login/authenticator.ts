import type { AuthMethod } from '@steppe/domain/internal';
import { requireKey, type Claims } from '@steppe/region/internal';
import { sleep, type Clock, type Logger } from '@steppe/runtime';
import type { StateStore } from '@steppe/state';
import { AUTH_METHODS, SIGNING_KEYS } from '@steppe/state/internal';
import { errorMessage, type Secret } from '@steppe/values';
import { loginError, quoted } from './errors.js';
import { BegunLogins, type LoginTerms } from './oidc/begun-logins.js';
import { OidcClient } from './oidc/oidc-client.js';
import type { Discovery } from './provider/discovery.js';
import { IdentityProvider } from './provider/identity-provider.js';
import type { BeginRequest, CompleteRequest } from './requests.js';

/** A failed exchange keeps its turn this long, which limits the rate at which made-up codes reach the provider. */
const FAILURE_PAUSE_MS = 250;

const LOOPBACK_PORT = /^(https?:\/\/(?:localhost|127\.0\.0\.1|\[::1\])):\d{1,5}(?=[/?]|$)/;

interface AuthenticatorDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Aborts when the agent stops. */
  readonly signal: AbortSignal;
}

/** What is cached for one version of an auth method. */
interface MethodClients {
  readonly hash: string;
  readonly provider: IdentityProvider;
  readonly oidc: OidcClient;
}

/** Turns the credentials of logins into verified claims. */
export class Authenticator {
  readonly #deps: AuthenticatorDeps;
  readonly #begun: BegunLogins;
  /** By the name of the method. */
  readonly #clients = new Map<string, MethodClients>();

  constructor(deps: AuthenticatorDeps) {
    this.#deps = deps;
    this.#begun = new BegunLogins(deps.clock);
  }

  /** @throws LOGIN_METHOD_UNSUPPORTED, LOGIN_TOKEN_REFUSED */
  async verifyJwt(method: AuthMethod, jwt: Secret): Promise<Claims> {
    if (method.type !== 'JWT') throw loginError('LOGIN_METHOD_UNSUPPORTED', method.type);
    try {
      return await this.#ensureClients(method).provider.verify(jwt);
    } catch (error) {
      throw loginError('LOGIN_TOKEN_REFUSED', errorMessage(error));
    }
  }

  /** Returns the authorization URL. @throws OIDC_PROVIDER_UNUSABLE, OIDC_REDIRECT_REFUSED */
  async begin(method: AuthMethod, request: BeginRequest): Promise<string> {
    const oidc = this.#oidcOf(method);
    if (!isAllowedRedirect(request.redirectUri, method.config.allowedRedirectUris)) {
      throw loginError('OIDC_REDIRECT_REFUSED', quoted(request.redirectUri));
    }
    const { privateKey } = requireKey(this.#deps.state.snapshot());
    return oidc.buildAuthUrl(request, this.#begun.begin(termsOf(method, request), privateKey));
  }

  /** @throws OIDC_PROVIDER_UNUSABLE, OIDC_REQUEST_UNKNOWN, OIDC_ISSUER_INVALID, OIDC_EXCHANGE_FAILED, OIDC_USER_INFO_FAILED */
  async complete(method: AuthMethod, request: CompleteRequest, signal: AbortSignal): Promise<Claims> {
    const oidc = this.#oidcOf(method);
    const reader = this.#deps.state.snapshot();
    const rootKey = requireKey(reader);
    // The root key may have been rotated since the login began.
    const keys = reader.rows(SIGNING_KEYS).map(({ privateKey }) => privateKey);
    return this.#begun.complete({ ...termsOf(method, request), state: request.state }, keys, async (login) => {
      if (!isAllowedRedirect(request.redirectUri, method.config.allowedRedirectUris)) {
        throw loginError('OIDC_EXCHANGE_FAILED', 'the RedirectURI is no longer allowed');
      }
      this.#checkIssuer(method, request, await oidc.discover());
      try {
        return await oidc.claims({ request, login, rootKey, signal });
      } catch (error) {
        await sleep(this.#deps.clock, FAILURE_PAUSE_MS);
        throw error;
      }
    });
  }

  /**
   * The parameter `iss` keeps the code of one provider from being sent to another (RFC 9207). Older clients do not pass it
   * on, which is harmless if all auth methods have the same provider.
   */
  #checkIssuer({ config }: AuthMethod, { issuer: given }: CompleteRequest, { issuer, sendsIssuer }: Discovery): void {
    if (given === issuer || (!sendsIssuer && (given ?? '') === '')) return;
    if (given !== undefined) throw loginError('OIDC_ISSUER_INVALID', `Iss must be ${quoted(issuer)}`);
    const methods = this.#deps.state.snapshot().rows(AUTH_METHODS);
    if (methods.some((other) => other.type === 'OIDC' && other.config.oidcDiscoveryUrl !== config.oidcDiscoveryUrl)) {
      throw loginError('OIDC_ISSUER_INVALID', 'with several providers, the client must send Iss; upgrade it');
    }
  }

  #oidcOf(method: AuthMethod): OidcClient {
    if (method.type === 'OIDC') return this.#ensureClients(method).oidc;
    throw loginError('OIDC_PROVIDER_UNUSABLE', `the auth method has the type ${method.type}`);
  }

  #ensureClients(method: AuthMethod): MethodClients {
    const known = this.#clients.get(method.name);
    if (known?.hash === method.hash) return known;
    const { state, clock, logger, signal } = this.#deps;
    for (const name of this.#clients.keys()) {
      if (state.snapshot().get(AUTH_METHODS, name) === undefined) this.#clients.delete(name);
    }
    const provider = new IdentityProvider(method, { clock, signal, logger: logger.with({ auth_method: method.name }) });
    const clients = { hash: method.hash, provider, oidc: new OidcClient(method.config, provider) };
    this.#clients.set(method.name, clients);
    return clients;
  }
}

const termsOf = ({ name, config }: AuthMethod, { nonce, redirectUri }: BeginRequest): LoginTerms => ({
  method: JSON.stringify([name, config.oidcDiscoveryUrl, config.oidcClientId]),
  nonce,
  redirectUri,
});

const withoutLoopbackPort = (uri: string): string => uri.replace(LOOPBACK_PORT, '$1');

/** Compares exactly, except for the ports of loopback addresses, which programs choose when they run (RFC 8252). */
const isAllowedRedirect = (uri: string, allowed: readonly string[]): boolean =>
  URL.canParse(uri) && allowed.some((each) => withoutLoopbackPort(each) === withoutLoopbackPort(uri));
