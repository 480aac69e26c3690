import type { AuthMethodConfig } from '@steppe/domain/internal';
import type { Claims } from '@steppe/region/internal';
import type { SigningKey } from '@steppe/state';
import { errorMessage, Secret } from '@steppe/values';
import * as openid from 'openid-client';
import { ClientError, ResponseBodyError, WWWAuthenticateChallengeError } from 'openid-client';
import { loginError, quoted } from '../errors.js';
import { allowedAlgorithms } from '../jwt/verify-signature.js';
import type { Discovery } from '../provider/discovery.js';
import type { IdentityProvider } from '../provider/identity-provider.js';
import { sendToProvider } from '../provider/provider-request.js';
import type { BeginRequest, CompleteRequest } from '../requests.js';
import type { BegunLogin } from './begun-logins.js';
import { checkIdToken } from './check-id-token.js';
import { signAssertion } from './client-assertion.js';
import { trimTokenResponse } from './token-response.js';

const ASSERTION_TYPE = 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer';
/** `IdentityProvider` checks the times, with the agent's clock and the leeways of the auth method. */
const ANY_TIME = { [openid.clockTolerance]: Number.MAX_SAFE_INTEGER };

/** Long enough to be a credential in any encoding. */
const OPAQUE_TEXT = /[\w+/=%.~-]{32,}/g;
/** Replacing shorter ones would only garble the text. */
const MIN_SECRET_LENGTH = 4;

interface Exchange {
  readonly request: CompleteRequest;
  readonly login: BegunLogin;
  /** Signs client assertions with the key source `nomad`. */
  readonly rootKey: SigningKey;
  readonly signal: AbortSignal;
}

interface RequestOptions {
  readonly signal?: AbortSignal;
  readonly auth?: openid.ClientAuth;
  /** Receives a successful response before the library does. */
  readonly intercept?: (response: Response) => Promise<Response>;
}

interface Grant {
  readonly claims: Claims;
  readonly accessToken: string;
}

/** The authorization code flow with the provider of one auth method. */
export class OidcClient {
  readonly #config: AuthMethodConfig;
  readonly #provider: IdentityProvider;
  /** How the provider last accepted the client secret. */
  #acceptsForm: boolean | undefined;

  constructor(config: AuthMethodConfig, provider: IdentityProvider) {
    this.#config = config;
    this.#provider = provider;
  }

  /** @throws OIDC_PROVIDER_UNUSABLE */
  async discover(): Promise<Discovery> {
    try {
      const discovery = await this.#provider.discovery.read();
      if (discovery.authorization !== undefined && discovery.token !== undefined) return discovery;
      throw new Error('the discovery document lacks authorization_endpoint or token_endpoint');
    } catch (error) {
      throw loginError('OIDC_PROVIDER_UNUSABLE', errorMessage(error));
    }
  }

  /** @throws OIDC_PROVIDER_UNUSABLE */
  async buildAuthUrl({ nonce, redirectUri }: BeginRequest, { state, verifier }: BegunLogin): Promise<string> {
    const { oidcScopes, oidcEnablePkce } = this.#config;
    return openid.buildAuthorizationUrl(this.#configure(await this.discover()), {
      nonce,
      redirect_uri: redirectUri,
      scope: [...new Set(['openid', ...oidcScopes])].join(' '),
      state,
      ...(oidcEnablePkce && {
        code_challenge: await openid.calculatePKCECodeChallenge(verifier.reveal()),
        code_challenge_method: 'S256',
      }),
    }).href;
  }

  /**
   * Redeems a code. Returns the claims of the verified ID token and of the user info, which takes precedence, as in Nomad.
   * @throws OIDC_PROVIDER_UNUSABLE, OIDC_EXCHANGE_FAILED, OIDC_USER_INFO_FAILED
   */
  async claims(exchange: Exchange): Promise<Claims> {
    const { oidcClientSecret, oidcDisableUserInfo } = this.#config;
    const discovery = await this.discover();
    const { claims, accessToken } = await this.#grant(discovery, exchange).catch((error: unknown) => {
      const secrets = [exchange.request.code.reveal(), oidcClientSecret.reveal()];
      throw loginError('OIDC_EXCHANGE_FAILED', describeFailure(error, secrets));
    });
    if (oidcDisableUserInfo || discovery.userInfo === undefined) return claims;
    try {
      return { ...claims, ...(await this.#fetchUserInfo(discovery, { claims, accessToken }, exchange.signal)) };
    } catch (error) {
      throw loginError('OIDC_USER_INFO_FAILED', describeFailure(error, [accessToken]));
    }
  }

  async #grant(discovery: Discovery, exchange: Exchange): Promise<Grant> {
    const { oidcClientAssertion, oidcClientSecret } = this.#config;
    if (oidcClientAssertion !== undefined) {
      const signing = { rootKey: exchange.rootKey, nowMs: this.#provider.link.clock.now() };
      const assertion = await signAssertion(this.#config, oidcClientAssertion, signing);
      return this.#redeem(discovery, exchange, withAssertion(assertion));
    }
    const secret = oidcClientSecret.reveal();
    if (secret === '') return this.#redeem(discovery, exchange, openid.None());
    const redeem = async (inForm: boolean): Promise<Grant> => {
      const auth = inForm ? openid.ClientSecretPost(secret) : withBasic(secret);
      const grant = await this.#redeem(discovery, exchange, auth);
      this.#acceptsForm = inForm;
      return grant;
    };
    // Discovery does not tell which of the two is registered for this client.
    const inForm = this.#acceptsForm ?? discovery.prefersForm;
    return redeem(inForm).catch((error: unknown) => {
      if (!isClientRefused(error)) throw error;
      return redeem(!inForm);
    });
  }

  /** The library checks issuer, client, subject and nonce of the ID token, but not its signature. */
  async #redeem(discovery: Discovery, { request, login, signal }: Exchange, auth: openid.ClientAuth): Promise<Grant> {
    const authenticate: openid.ClientAuth = (server, metadata, body, headers) => {
      // The library normalizes the URI and drops its query, but providers compare it exactly.
      body.set('redirect_uri', request.redirectUri);
      auth(server, metadata, body, headers);
    };
    let idToken = '';
    const intercept = async (response: Response): Promise<Response> => {
      const trimmed = await trimTokenResponse(response);
      ({ idToken } = trimmed);
      return trimmed.response;
    };
    const client = this.#configure(discovery, { signal, auth: authenticate, intercept });
    const callback = new URL(request.redirectUri);
    callback.search = new URLSearchParams({ code: request.code.reveal(), state: request.state }).toString();
    const { access_token: accessToken } = await openid.authorizationCodeGrant(client, callback, {
      expectedState: login.state,
      expectedNonce: request.nonce,
      idTokenExpected: true,
      ...(this.#config.oidcEnablePkce && { pkceCodeVerifier: login.verifier.reveal() }),
    });
    const claims = await this.#provider.verify(new Secret(idToken));
    checkIdToken(idToken, claims, { clientId: this.#config.oidcClientId, code: request.code.reveal(), accessToken });
    return { claims, accessToken };
  }

  /** The library checks the subject, but neither a signature nor the issuer of unsigned user info. */
  async #fetchUserInfo(discovery: Discovery, { claims, accessToken }: Grant, signal: AbortSignal): Promise<Claims> {
    const intercept = async (response: Response): Promise<Response> => {
      const isSigned = /^application\/jwt/i.test(response.headers.get('content-type') ?? '');
      if (isSigned) await this.#provider.verifySignature((await response.clone().text()).trim());
      return response;
    };
    const client = this.#configure(discovery, { signal, intercept });
    const info = await openid.fetchUserInfo(client, accessToken, String(claims['sub']));
    if (!info['iss'] || info['iss'] === claims['iss']) return info;
    throw new Error('the claim "iss" differs from that of the ID token');
  }

  #configure(discovery: Discovery, { signal, auth, intercept }: RequestOptions = {}): openid.Configuration {
    const { issuer, authorization, token, userInfo } = discovery;
    const algorithms = [...allowedAlgorithms(this.#config.signingAlgs)];
    const server = {
      issuer,
      ...(authorization && { authorization_endpoint: authorization.href }),
      ...(token && { token_endpoint: token.href }),
      ...(userInfo && { userinfo_endpoint: userInfo.href }),
      id_token_signing_alg_values_supported: algorithms,
      userinfo_signing_alg_values_supported: algorithms,
    };
    const client = new openid.Configuration(server, this.#config.oidcClientId, ANY_TIME, auth);
    // Nomad accepts issuers without TLS. `discover` has refused plain endpoints of the others.
    openid.allowInsecureRequests(client);
    client.timeout = 0;
    client[openid.customFetch] = async (url, { method, headers, body }) => {
      const request = { method, headers, body: body instanceof URLSearchParams ? body.toString() : undefined };
      const reply = await sendToProvider(new URL(url), request, { ...this.#provider.link, ...(signal && { signal }) });
      const { 'content-type': type = '', 'www-authenticate': challenge } = reply.headers;
      const response = new Response(reply.body.length === 0 ? null : reply.body, {
        status: reply.status,
        headers: { 'content-type': type, ...(challenge !== undefined && { 'www-authenticate': challenge }) },
      });
      return intercept !== undefined && reply.status === 200 ? intercept(response) : response;
    };
    return client;
  }
}

/** Unlike the library, this leaves `-_.~` as they are, because some providers do not decode the credentials. */
const withBasic =
  (secret: string): openid.ClientAuth =>
  (_, { client_id: id }, _body, headers) => {
    headers.set('authorization', `Basic ${btoa(`${basicEncoded(id)}:${basicEncoded(secret)}`)}`);
  };

const withAssertion =
  (assertion: string): openid.ClientAuth =>
  (_, { client_id: id }, body) => {
    body.set('client_id', id);
    body.set('client_assertion_type', ASSERTION_TYPE);
    body.set('client_assertion', assertion);
  };

/**
 * Describes an error of `openid-client`. Its causes hold tokens, so only their messages are used.
 * @param secrets - removed from the texts of the provider, which may repeat a request
 */
function describeFailure(error: unknown, secrets: readonly string[]): string {
  const refusal = (status: number, ...parts: readonly unknown[]): string => {
    const said = parts.filter((part) => typeof part === 'string').join(': ');
    const reason = said === '' ? '' : `: ${quoted(redact(said, secrets))}`;
    return `the provider responded with the status ${status}${reason}`;
  };
  // For example, an access token that cannot be a header.
  if (error instanceof TypeError) return redact(error.message, secrets);
  if (error instanceof ResponseBodyError) return refusal(error.status, error.error, error.error_description);
  if (error instanceof WWWAuthenticateChallengeError) {
    const { parameters } = error.cause[0] ?? {};
    return refusal(error.status, parameters?.error, parameters?.error_description);
  }
  if (!(error instanceof ClientError)) return errorMessage(error);
  const { cause, message } = error;
  if (cause instanceof Response) return cause.status === 200 ? 'the response is not JSON' : refusal(cause.status);
  return cause instanceof Error ? cause.message : message;
}

const formEncoded = (text: string): string => new URLSearchParams({ '': text }).toString().slice(1);
const basicEncoded = (text: string): string => formEncoded(text).replaceAll('%7E', '~').replaceAll('*', '%2A');

const redact = (text: string, secrets: readonly string[]): string =>
  secrets
    .flatMap((secret) => (secret.length < MIN_SECRET_LENGTH ? [] : [secret, formEncoded(secret), basicEncoded(secret)]))
    .reduce((rest, secret) => rest.replaceAll(secret, '***'), text)
    .replace(OPAQUE_TEXT, '***');

/** Whether a token endpoint may have refused the way in which the client authenticated, rather than the code. */
function isClientRefused(error: unknown): boolean {
  if (error instanceof ResponseBodyError) return error.error !== 'invalid_grant';
  if (error instanceof WWWAuthenticateChallengeError) return true;
  return (
    error instanceof ClientError && error.cause instanceof Response && [400, 401, 403].includes(error.cause.status)
  );
}
