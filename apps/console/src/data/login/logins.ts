import { ApiClient } from '@steppe/api';
import { apiAddress } from '../client.js';
import { deadlineSignal } from '../deadline.js';
import { problemOf } from '../problem-of.js';
import { region } from '../region.js';
import { setToken } from '../session.js';
import {
  decodePendingLogin,
  failureIn,
  NOT_STARTED_HERE,
  remedyFor,
  shortened,
  type LoginFailure,
  type PendingLogin,
} from './pending-login.js';

const KEY = 'steppe.login';
const TIMEOUT_MS = 60_000;

/**
 * The redirect URI of Nomad's web UI, so that existing auth methods work. It has no query, because providers compare it
 * exactly.
 */
export const REDIRECT_URI = new URL('settings/tokens', document.baseURI).href;

/** Sends no token, because the one to be replaced may have expired. */
const createAnonymousClient = (name: string): ApiClient =>
  new ApiClient({ address: apiAddress, region: name, retries: 0 });

async function attempt(
  method: string,
  logIn: (options: { readonly signal: AbortSignal; readonly headers: Record<string, string> }) => Promise<void>,
): Promise<LoginFailure | undefined> {
  const signal = deadlineSignal(TIMEOUT_MS);
  try {
    await logIn({ signal, headers: { 'X-Requested-With': 'console' } });
    return undefined;
  } catch (error) {
    const cause = signal.aborted ? 'The agent is not responding.' : problemOf(error);
    const remedy = remedyFor(cause, method, REDIRECT_URI);
    return { title: `The sign-in with ${method} failed.`, cause: shortened(cause), remedy };
  }
}

export const logInWithJwt = (method: string, LoginToken: string): Promise<LoginFailure | undefined> =>
  attempt(method, async (options) => {
    const token = await createAnonymousClient(region).put(
      '/v1/acl/login',
      {},
      { AuthMethodName: method, LoginToken },
      options,
    );
    setToken(token.SecretID);
  });

/** Sends this tab to the provider. @param returnTo - the page of the console to show afterwards */
export const beginOidcLogin = (method: string, returnTo: string): Promise<LoginFailure | undefined> =>
  attempt(method, async (options) => {
    // Pages without TLS have no `randomUUID`.
    const bytes = crypto.getRandomValues(new Uint8Array(24));
    const nonce = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
    const request = { AuthMethodName: method, ClientNonce: nonce, RedirectURI: REDIRECT_URI };
    const { AuthURL } = await createAnonymousClient(region).put('/v1/acl/oidc/auth-url', {}, request, options);
    if (!/^https?:\/\//i.test(AuthURL)) throw new Error('The address of the provider is not an http or https URL.');
    const state = new URL(AuthURL).searchParams.get('state') ?? '';
    sessionStorage.setItem(KEY, JSON.stringify({ method, nonce, state, region, returnTo } satisfies PendingLogin));
    location.assign(AuthURL);
  });

/** Whether the page was opened by the redirect of a provider. */
export function isOidcCallback(): boolean {
  const query = new URLSearchParams(location.search);
  return (
    `${location.origin}${location.pathname}` === REDIRECT_URI &&
    ['code', 'state', 'error'].some((name) => query.has(name))
  );
}

/** Exchanges the code in the address for a token, and removes it from the address. */
export async function completeOidcLogin(): Promise<
  Pick<PendingLogin, 'region' | 'returnTo'> & { readonly failure: LoginFailure | undefined }
> {
  const query = new URLSearchParams(location.search);
  history.replaceState(null, '', location.pathname);
  const pending = decodePendingLogin(sessionStorage.getItem(KEY));
  sessionStorage.removeItem(KEY);
  if (pending === undefined) return { region: '', returnTo: '/', failure: NOT_STARTED_HERE };
  const request = {
    AuthMethodName: pending.method,
    ClientNonce: pending.nonce,
    RedirectURI: REDIRECT_URI,
    State: pending.state,
    Code: query.get('code') ?? '',
    Iss: query.get('iss') ?? '',
  };
  const failure =
    failureIn(query, pending) ??
    (await attempt(pending.method, async (options) => {
      setToken(
        (await createAnonymousClient(pending.region).put('/v1/acl/oidc/complete-auth', {}, request, options)).SecretID,
      );
    }));
  return { region: pending.region, returnTo: pending.returnTo, failure };
}
