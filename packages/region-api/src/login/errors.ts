import { errorFactory, type ErrorTable } from '@steppe/http';

const after =
  (text: string) =>
  (cause: string): string =>
    `${text}: ${cause}`;

/** Nomad: most failures of OIDC logins have the status 500, whoever has caused them. */
export const LOGIN_ERRORS = {
  LOGIN_REQUEST_INVALID: {
    status: 400,
    text: (kind: string, problems: string) => `invalid ${kind} request: ${problems}`,
  },
  LOGIN_METHOD_UNKNOWN: { status: 400, text: (quotedName: string) => `auth-method ${quotedName} not found` },
  LOGIN_METHOD_UNSUPPORTED: { status: 400, text: after('unsupported auth-method type') },
  LOGIN_TOKEN_REFUSED: { status: 401, text: after('unable to validate provided token') },
  LOGINS_OVERLOADED: { status: 429, text: 'too many logins are in progress; try again' },
  OIDC_PATH_UNKNOWN: { status: 404, text: 'unknown OIDC endpoint: use auth-url or complete-auth' },
  OIDC_PROVIDER_UNUSABLE: { status: 500, level: 'debug', text: after('failed to generate OIDC provider') },
  OIDC_REDIRECT_REFUSED: {
    status: 500,
    level: 'debug',
    text: (quotedUri: string) =>
      `failed to generate auth URL: ${quotedUri} is not in the AllowedRedirectURIs of the auth method: unauthorized redirect_uri`,
  },
  OIDC_REQUEST_UNKNOWN: { status: 500, level: 'debug', text: after('no OIDC request found for client nonce') },
  OIDC_ISSUER_INVALID: { status: 500, level: 'debug', text: after('invalid or missing issuer parameter in callback') },
  OIDC_EXCHANGE_FAILED: { status: 500, level: 'debug', text: after('failed to exchange token with provider') },
  OIDC_USER_INFO_FAILED: { status: 500, level: 'debug', text: after('failed to retrieve the user info claims') },
} as const satisfies ErrorTable;

export const loginError = errorFactory(LOGIN_ERRORS);

const MAX_QUOTED = 200;

/** Quotes a value of a caller or a provider for an error. */
export const quoted = (text: string): string =>
  JSON.stringify(text.length > MAX_QUOTED ? `${text.slice(0, MAX_QUOTED)}...` : text);
