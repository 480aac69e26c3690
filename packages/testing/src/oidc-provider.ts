import type { JWK, JWTPayload } from 'jose';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Configuration, Provider } from 'oidc-provider';
import { detachKeyPair } from './key-pair.js';
import { ownLoopbackHost } from './loopback-host.js';
import { MockServer } from './mock-server.js';
import { followAuthUrl, type OidcCallback } from './oidc-browser.js';
import { LOGIN_PAGE, serveLoginPage } from './oidc-login-page.js';
import { OidcStorage } from './oidc-storage.js';

type Claims = Readonly<Record<string, unknown>>;

export interface OidcProviderOptions {
  /** Claims by account name, which is also the claim `sub`. Default: `alice` and `bob`. */
  readonly accounts?: Readonly<Record<string, Claims>>;
  /** Clients besides the default one, with the metadata of OpenID Connect's client registration. */
  readonly clients?: readonly (Claims & { readonly client_id: string })[];
  /** PEM texts. The certificate must be valid for 127.0.0.1. */
  readonly tls?: { readonly cert: string; readonly key: string; readonly ca: string };
}

/** Replaces the provider's answer. `pass` lets the provider answer after all. */
export type OidcInterceptor = (request: IncomingMessage, response: ServerResponse, pass: () => void) => void;

const ACCOUNTS = {
  alice: { name: 'Alice', email: 'alice@example.com', groups: ['engineering', 'admins'] },
  bob: { name: 'Bob', email: 'bob@example.com', groups: ['sales'] },
};
const LIFETIME_S = 3_600;

/**
 * A real OpenID provider on loopback. It accepts every redirect URI. The scope `email` grants that claim, `groups`
 * likewise, and `profile` all others. ID tokens have all granted claims but `groups`, which only the user info has.
 */
export class OidcProvider {
  readonly clientId = 'steppe';
  readonly clientSecret = 'secret-of-the-steppe-client-for-tests-0123456789';
  /** The paths of all requests so far: `/.well-known/openid-configuration`, `/auth`, `/token`, `/me`, `/jwks`. */
  readonly requests: string[] = [];
  /** By path. */
  readonly interceptors = new Map<string, OidcInterceptor>();
  /** Changes ID tokens before they are sent; `sign` makes new ones. */
  editIdToken: ((claims: JWTPayload) => Promise<string>) | undefined;
  readonly #options: OidcProviderOptions;
  readonly #host: string;
  readonly #storages = new Map<string, OidcStorage>();
  #server: MockServer | undefined;
  #port = 0;
  /** The first one signs. */
  #keys: readonly [JWK, ...JWK[]] = [newKey()];
  #provider: Provider | undefined;

  private constructor(options: OidcProviderOptions) {
    this.#options = options;
    this.#host = options.tls === undefined ? ownLoopbackHost() : '127.0.0.1';
  }

  static async start(options: OidcProviderOptions = {}): Promise<OidcProvider> {
    const provider = new OidcProvider(options);
    const standard = { client_id: provider.clientId, client_secret: provider.clientSecret };
    // Not in the configuration: the provider would clone them into another realm than Jest's, and then refuse their keys.
    for (const client of [standard, ...(options.clients ?? [])]) {
      await provider
        .#ensureStorage('Client')
        .upsert(client.client_id, { redirect_uris: ['http://localhost/'], ...client });
    }
    await provider.restart();
    return provider;
  }

  get issuer(): string {
    return `${this.#options.tls === undefined ? 'http' : 'https'}://${this.#host}:${this.#port}`;
  }

  /** The `Config` of an auth method for this provider, which offers `value.user`, `value.email` and `list.groups`. */
  methodConfig(...redirectUris: readonly string[]): Claims {
    const { tls } = this.#options;
    return {
      OIDCDiscoveryURL: this.issuer,
      OIDCClientID: this.clientId,
      OIDCClientSecret: this.clientSecret,
      OIDCScopes: ['profile', 'email', 'groups'],
      OIDCEnablePKCE: true,
      AllowedRedirectURIs: redirectUris,
      ClaimMappings: { sub: 'user', email: 'email' },
      ListClaimMappings: { groups: 'groups' },
      ...(tls && { DiscoveryCaPem: [tls.ca] }),
    };
  }

  /** Follows an authorization URL as a browser would, and logs in. Stops before the request to the redirect URI. */
  logIn(authUrl: string, account = 'alice'): Promise<OidcCallback> {
    return followAuthUrl(authUrl, { account, ca: this.#options.tls?.ca });
  }

  /** Signs exactly these claims with the current key. */
  async sign(claims: Claims): Promise<string> {
    const { SignJWT } = await import('jose');
    const [key] = this.#keys;
    return new SignJWT({ ...claims }).setProtectedHeader({ alg: 'RS256', kid: key.kid ?? '' }).sign(key);
  }

  /** Signs with a new key from now on. The old ones are withdrawn unless they are kept. */
  async rotateKeys({ keepsOld = false }: { readonly keepsOld?: boolean } = {}): Promise<void> {
    this.#keys = [newKey(), ...(keepsOld ? this.#keys : [])];
    this.#provider = await this.#create();
  }

  /** Listens again on the same address, with the same keys, sessions and codes. */
  async restart(): Promise<void> {
    await this.stop();
    const options = { host: this.#host, port: this.#port, tls: this.#options.tls };
    this.#server = await MockServer.start((request, response) => this.#handle(request, response), options);
    this.#port = this.#server.port;
    this.#provider = await this.#create();
  }

  async stop(): Promise<void> {
    await this.#server?.close();
  }

  #handle(request: IncomingMessage, response: ServerResponse): void {
    const path = (request.url ?? '').replace(/\?.*/s, '');
    const provider = this.#provider;
    this.requests.push(path);
    const pass = (): void => {
      if (provider === undefined) response.writeHead(503).end();
      else if (path.startsWith(LOGIN_PAGE)) void serveLoginPage(provider, this.#accounts, request, response);
      else void provider.callback()(request, response);
    };
    (this.interceptors.get(path) ?? pass)(request, response, pass);
  }

  get #accounts(): Readonly<Record<string, Claims>> {
    return this.#options.accounts ?? ACCOUNTS;
  }

  async #create(): Promise<Provider> {
    // Most tests need no provider, and these take long to load. In turn, because Jest cannot link shared modules twice at once.
    const { decodeJwt } = await import('jose');
    const { Provider } = await import('oidc-provider');
    const provider = new Provider(this.issuer, this.#configuration());
    provider.Client.prototype.redirectUriAllowed = () => true;
    provider.use(async (context, next) => {
      await next();
      const body = context.body as { id_token?: string } | undefined;
      if (body?.id_token === undefined || this.editIdToken === undefined) return;
      body.id_token = await this.editIdToken(decodeJwt(body.id_token));
    });
    return provider;
  }

  #ensureStorage(kind: string): OidcStorage {
    const storage = this.#storages.get(kind) ?? new OidcStorage();
    this.#storages.set(kind, storage);
    return storage;
  }

  #configuration(): Configuration {
    const accounts = this.#accounts;
    const names = new Set(Object.values(accounts).flatMap((claims) => Object.keys(claims)));
    const lifetimes = ['AccessToken', 'Grant', 'IdToken', 'Interaction', 'Session'].map((name) => [name, LIFETIME_S]);
    return {
      adapter: (kind) => this.#ensureStorage(kind),
      jwks: { keys: this.#keys.map((key) => ({ ...key })) },
      cookies: { keys: ['key of the cookies'] },
      claims: {
        email: ['email'],
        groups: ['groups'],
        profile: [...names].filter((name) => name !== 'email' && name !== 'groups'),
      },
      conformIdTokenClaims: false,
      enabledJWA: { clientAuthSigningAlgValues: ['RS256', 'RS384', 'RS512', 'HS256', 'HS384', 'HS512'] },
      features: { devInteractions: { enabled: false } },
      interactions: { url: (_, { uid }) => LOGIN_PAGE + uid },
      ttl: Object.fromEntries(lifetimes) as Record<string, number>,
      findAccount: (_, sub) => ({
        accountId: sub,
        claims: (use) => ({ ...accounts[sub], ...(use === 'id_token' && { groups: undefined }), sub }),
      }),
      // The default page loads a font from the internet.
      renderError: (context, { error, error_description: description = '' }) => {
        context.type = 'text';
        context.body = `${error}: ${description}`;
      },
    };
  }
}

function newKey(): JWK {
  const { privateKey } = detachKeyPair(generateKeyPairSync('rsa', { modulusLength: 2_048 }));
  return { ...(privateKey.export({ format: 'jwk' }) as JWK), kid: randomUUID() };
}
