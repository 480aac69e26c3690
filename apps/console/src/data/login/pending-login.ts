/** An OIDC login for which a tab has gone to the provider. */
export interface PendingLogin {
  readonly method: string;
  readonly nonce: string;
  readonly state: string;
  readonly region: string;
  /** The page to show afterwards: a path of the console, with its query. */
  readonly returnTo: string;
}

/** Why a login has failed. */
export interface LoginFailure {
  readonly title: string;
  /** The error message of the provider or the server. */
  readonly cause?: string | undefined;
  readonly remedy?: string | undefined;
}

const MAX_CAUSE = 600;

export const shortened = (text: string): string => (text.length > MAX_CAUSE ? `${text.slice(0, MAX_CAUSE)}...` : text);

/** @returns `undefined` unless the stored text is one */
export function decodePendingLogin(text: string | null): PendingLogin | undefined {
  let value: unknown;
  try {
    value = JSON.parse(text ?? '');
  } catch {
    return undefined;
  }
  const { method, nonce, state, region, returnTo } = Object(value) as Readonly<Record<string, unknown>>;
  if (typeof method !== 'string' || typeof nonce !== 'string' || typeof state !== 'string') return undefined;
  if (typeof region !== 'string' || typeof returnTo !== 'string' || state === '') return undefined;
  // Browsers read `//host` and `/\host` as another origin.
  return { method, nonce, state, region, returnTo: /^\/(?![/\\])/.test(returnTo) ? returnTo : '/' };
}

export const NOT_STARTED_HERE: LoginFailure = {
  title: 'This sign-in was not started in this tab.',
  remedy: 'Start it again here.',
};

/** The error in the query of the provider's redirect; `undefined` if it has a code to exchange. */
export function failureIn(query: URLSearchParams, { state }: PendingLogin): LoginFailure | undefined {
  // Anybody can link to this address, so none of its text is shown before this check.
  if (query.get('state') !== state) return NOT_STARTED_HERE;
  const error = query.get('error') ?? '';
  if (error === '' && (query.get('code') ?? '') !== '') return undefined;
  return {
    title: 'The identity provider refused the sign-in.',
    cause: shortened([error || 'It sent no code', query.get('error_description')].filter(Boolean).join(': ')),
    remedy:
      error === 'access_denied'
        ? 'Try again, or ask for access to this application at the provider.'
        : 'Check the client and the scopes of the auth method at the provider.',
  };
}

/** The remedy for an error of the login routes. */
export function remedyFor(error: string, method: string, redirectUri: string): string | undefined {
  const remedies: readonly (readonly [RegExp, string])[] = [
    [
      /unauthorized redirect_uri/,
      `Add ${redirectUri} to the allowed redirect URIs of "${method}", and at the provider.`,
    ],
    [/no role or policy bindings matched/, `Ask an administrator for a binding rule of "${method}" that matches you.`],
    [/no OIDC request found/, 'The sign-in took too long, or the auth method has changed. Try again.'],
    [/failed to generate OIDC provider/, `Check that the servers reach the discovery URL of "${method}".`],
    [/failed to exchange token/, `Try again. If it keeps failing, check the client ID and secret of "${method}".`],
  ];
  return remedies.find(([pattern]) => pattern.test(error))?.[1];
}
