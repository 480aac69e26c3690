import type { Claims } from '@steppe/region/internal';

/** The limit of OpenID Connect. */
const MAX_SUBJECT_LENGTH = 255;
const MAX_LOGGED_LENGTH = 8_192;
/** Providers put tokens for other services into claims, such as those for distributed claims. */
const CREDENTIAL_NAME = /token|secret|passw|credential|key|jwt|nonce|^sid$|_hash$/i;
const JWT = /\beyJ[\w-]{10}/;

/** Empty if a JWT names none. */
export const subjectOf = ({ sub }: Claims): string =>
  typeof sub === 'string' || typeof sub === 'number' ? `${sub}`.slice(0, MAX_SUBJECT_LENGTH) : '';

/** The claims as JSON, without values that look like credentials. */
export const loggedClaims = (claims: Claims): string =>
  JSON.stringify(claims, (name, value: unknown) =>
    CREDENTIAL_NAME.test(name) || (typeof value === 'string' && JWT.test(value)) ? 'redacted' : value,
  ).slice(0, MAX_LOGGED_LENGTH);
