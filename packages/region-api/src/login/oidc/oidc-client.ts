import type { AuthMethodConfig } from '@steppe/domain/internal';
import type { Claims } from '@steppe/region/internal';
import type { SigningKey } from '@steppe/state';
import { errorMessage, Secret } from '@steppe/values';
import { hash } from 'node:crypto';
import { loginError } from '../errors.js';
import type { Discovery } from '../provider/discovery.js';
import type { IdentityProvider } from '../provider/identity-provider.js';
import { sendToProvider, type ProviderReply } from '../provider/provider-request.js';
import type { BeginRequest, CompleteRequest } from '../requests.js';
import type { BegunLogin } from './begun-logins.js';
import { checkIdToken } from './check-id-token.js';
import { signAssertion } from './client-assertion.js';
import { decodeReply, decodeTokens, formEncoded, isClientRefused, textOf } from './oauth-replies.js';

const ASSERTION_TYPE = 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer';

interface Exchange {
  readonly request: CompleteRequest;
  readonly login: BegunLogin;
  /** Signs client assertions with the key source `nomad`. */
  readonly rootKey: SigningKey;
  readonly signal: AbortSignal;
}

type Endpoints = Discovery & { readonly authorization: URL; readonly token: URL };

/** How the client authenticates at the token endpoint. */
interface Credentials {
  readonly form?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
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
  async discover(): Promise<Endpoints> {
    try {
      const discovery = await this.#provider.discovery.read();
      const { authorization, token } = discovery;
      if (authorization !== undefined && token !== undefined) return { ...discovery, authorization, token };
      throw new Error('the discovery document lacks authorization_endpoint or token_endpoint');
    } catch (error) {
      throw loginError('OIDC_PROVIDER_UNUSABLE', errorMessage(error));
    }
  }

  /** @throws OIDC_PROVIDER_UNUSABLE */
  async buildAuthUrl({ nonce, redirectUri }: BeginRequest, { state, verifier }: BegunLogin): Promise<string> {
    const { oidcClientId, oidcScopes, oidcEnablePkce } = this.#config;
    const url = new URL((await this.discover()).authorization);
    const parameters = {
      client_id: oidcClientId,
      response_type: 'code',
      nonce,
      redirect_uri: redirectUri,
      scope: [...new Set(['openid', ...oidcScopes])].join(' '),
      state,
      ...(oidcEnablePkce && {
        code_challenge: hash('sha256', verifier.reveal(), 'base64url'),
        code_challenge_method: 'S256',
      }),
    };
    for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value);
    return url.href;
  }

  /**
   * Redeems a code. Returns the claims of the verified ID token and of the user info, which takes precedence, as in Nomad.
   * @throws OIDC_PROVIDER_UNUSABLE, OIDC_EXCHANGE_FAILED, OIDC_USER_INFO_FAILED
   */
  async claims(exchange: Exchange): Promise<Claims> {
    const discovery = await this.discover();
    const grant = await this.#grant(discovery, exchange).catch((error: unknown) => {
      throw loginError('OIDC_EXCHANGE_FAILED', errorMessage(error));
    });
    if (this.#config.oidcDisableUserInfo || discovery.userInfo === undefined) return grant.claims;
    try {
      return { ...grant.claims, ...(await this.#fetchUserInfo(discovery.userInfo, grant, exchange.signal)) };
    } catch (error) {
      throw loginError('OIDC_USER_INFO_FAILED', errorMessage(error));
    }
  }

  async #grant({ issuer, token, prefersForm }: Endpoints, exchange: Exchange): Promise<Grant> {
    const { oidcClientId: clientId, oidcClientSecret } = this.#config;
    const code = exchange.request.code.reveal();
    const reply = await this.#redeem(token, exchange, this.#acceptsForm ?? prefersForm);
    const { id_token: idToken, access_token: accessToken } = decodeTokens(reply, [code, oidcClientSecret.reveal()]);
    const claims = await this.#provider.verify(new Secret(idToken));
    checkIdToken(idToken, claims, { issuer, clientId, nonce: exchange.request.nonce, code, accessToken });
    return { claims, accessToken };
  }

  async #redeem(url: URL, exchange: Exchange, isFormFirst: boolean): Promise<ProviderReply> {
    const { oidcClientId: id, oidcClientAssertion, oidcClientSecret } = this.#config;
    if (oidcClientAssertion !== undefined) {
      const signing = { rootKey: exchange.rootKey, nowMs: this.#provider.link.clock.now() };
      const assertion = await signAssertion(this.#config, oidcClientAssertion, signing);
      const form = { client_id: id, client_assertion_type: ASSERTION_TYPE, client_assertion: assertion };
      return this.#sendCode(url, exchange, { form });
    }
    const secret = oidcClientSecret.reveal();
    if (secret === '') return this.#sendCode(url, exchange, { form: { client_id: id } });
    const send = async (inForm: boolean): Promise<ProviderReply> => {
      const credentials = inForm
        ? { form: { client_id: id, client_secret: secret } }
        : { headers: { authorization: `Basic ${btoa(`${formEncoded(id)}:${formEncoded(secret)}`)}` } };
      const reply = await this.#sendCode(url, exchange, credentials);
      if (reply.status === 200) this.#acceptsForm = inForm;
      return reply;
    };
    // Discovery does not tell which of the two is registered for this client.
    const first = await send(isFormFirst);
    return isClientRefused(first) ? send(!isFormFirst) : first;
  }

  #sendCode(url: URL, { request, login, signal }: Exchange, credentials: Credentials): Promise<ProviderReply> {
    const form = {
      grant_type: 'authorization_code',
      code: request.code.reveal(),
      redirect_uri: request.redirectUri,
      ...(this.#config.oidcEnablePkce && { code_verifier: login.verifier.reveal() }),
      ...credentials.form,
    };
    const body = Object.entries(form)
      .map(([name, value]) => `${name}=${formEncoded(value)}`)
      .join('&');
    const headers = {
      accept: 'application/json',
      'content-type': 'application/x-www-form-urlencoded',
      ...credentials.headers,
    };
    return sendToProvider(url, { method: 'POST', headers, body }, { ...this.#provider.link, signal });
  }

  async #fetchUserInfo(url: URL, { claims, accessToken }: Grant, signal: AbortSignal): Promise<Claims> {
    const headers = { accept: 'application/json, application/jwt', authorization: `Bearer ${accessToken}` };
    const reply = await sendToProvider(url, { method: 'GET', headers }, { ...this.#provider.link, signal });
    const isSigned = reply.status === 200 && /^application\/jwt/i.test(reply.headers['content-type'] ?? '');
    const info = isSigned ? await this.#provider.verifySignature(textOf(reply)) : decodeReply(reply, [accessToken]);
    if (info['sub'] !== claims['sub']) throw new Error('the claim "sub" differs from that of the ID token');
    if (info['iss'] && info['iss'] !== claims['iss'])
      throw new Error('the claim "iss" differs from that of the ID token');
    return info;
  }
}
