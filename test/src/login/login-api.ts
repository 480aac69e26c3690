import type { OidcProvider } from '@steppe/testing';
import { randomUUID } from 'node:crypto';
import { ApiClient } from '../kit/api-client.js';
import { request, type PlainReply } from '../kit/requests.js';

export const REDIRECT = 'http://localhost:4649/oidc/callback';

/** The fields of `complete-auth`. */
export type Callback = Readonly<
  Record<'AuthMethodName' | 'ClientNonce' | 'RedirectURI' | 'State' | 'Code' | 'Iss', string>
>;

/** The login routes of one agent, and the writes that prepare them. */
export class LoginApi {
  readonly url: string;
  readonly #client: ApiClient;

  /** @param token - a management token */
  constructor(url: string, token: string) {
    this.url = url;
    this.#client = new ApiClient(url, token);
  }

  write<T>(path: string, body: object): Promise<T> {
    return this.#client.put(path, body);
  }

  /** Adds a method whose users get a management token if they match the selector. @returns its name */
  async addMethod(
    Type: 'JWT' | 'OIDC',
    Config: object,
    { Selector = '', TokenLocality = 'local' } = {},
  ): Promise<string> {
    const Name = `m-${randomUUID()}`;
    await this.write('/v1/acl/auth-method', { Name, Type, TokenLocality, MaxTokenTTL: '10m', Config });
    await this.write('/v1/acl/binding-rule', { AuthMethod: Name, BindType: 'management', Selector });
    return Name;
  }

  post(path: string, body: object): Promise<PlainReply> {
    return request(`${this.url}/v1/acl/${path}`, { method: 'POST', body, withinMs: 120_000 });
  }

  logIn(AuthMethodName: string, LoginToken: string): Promise<PlainReply> {
    return this.post('login', { AuthMethodName, LoginToken });
  }

  begin(AuthMethodName: string, { ClientNonce = 'nonce', RedirectURI = REDIRECT } = {}): Promise<PlainReply> {
    return this.post('oidc/auth-url', { AuthMethodName, ClientNonce, RedirectURI });
  }

  /** Begins a login, and logs in at the provider. */
  async callback(
    provider: OidcProvider,
    AuthMethodName: string,
    { account = 'alice', ClientNonce = `n-${randomUUID()}`, RedirectURI = REDIRECT } = {},
  ): Promise<Callback> {
    const { fields } = await provider.logIn(
      authUrlOf(await this.begin(AuthMethodName, { ClientNonce, RedirectURI })).href,
      account,
    );
    return { AuthMethodName, ClientNonce, RedirectURI, ...fields };
  }

  complete(callback: Readonly<Record<string, string | undefined>>): Promise<PlainReply> {
    return this.post('oidc/complete-auth', callback);
  }

  async logInAt(provider: OidcProvider, method: string, account = 'alice'): Promise<PlainReply> {
    return this.complete(await this.callback(provider, method, { account }));
  }
}

export function authUrlOf({ status, text }: PlainReply): URL {
  if (status !== 200) throw new Error(`auth-url: ${status} ${text}`);
  return new URL((JSON.parse(text) as { AuthURL: string }).AuthURL);
}

/** `ok`, or the status and text of an error. */
export async function outcome(reply: Promise<PlainReply>): Promise<string> {
  const { status, text } = await reply;
  return status === 200 ? 'ok' : `${status} ${text}`;
}

/** Unix seconds, relative to now. */
export const inSeconds = (seconds: number): number => Math.floor(Date.now() / 1_000) + seconds;
