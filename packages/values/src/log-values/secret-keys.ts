import { isSecretName } from '../secret/secret-name.js';

/** Where a value is. Each place hides more than the one before. */
export const PLACE = {
  /** Data that the caller has put together. */
  plain: 0,
  /** A class instance or a list of headers, whose members the caller has not chosen. */
  instance: 1,
  /** A field with functions, cycles or streams, such as the options of a client. */
  live: 2,
  /** The value of a secret key. */
  secret: 3,
} as const;

export type Place = (typeof PLACE)[keyof typeof PLACE];

const HEADER = /^(?:(?:proxy-)?authorization|(?:set-)?cookie2?|api-key|(?:private|job|deploy)-token)$/i;
const CUSTOM_HEADER = /-(?:authorization|auth|token|secret|password|api-?key|(?:auth|access|secret)-key|jwt)$/i;
const SHORT_NAME = /^(?:auth|pass|pwd|pfx|jwt|cookies|session_?id)$/i;
/** Unlike `tokenType` and `secretName`, these name the secret itself. */
const SECRET_ITSELF =
  /passw(?:or)?d|passphrase|(?:(?<!next_?|page_?)token|secret(?:_?id)?|credentials?|_(?:auth|pass|pwd))$/i;
const SECRET_KEY = /(?:api|access|private|secret|encryption|signing|subscription)[-_]?key$/i;
const MIN_KEY_LENGTH = 16;

export const isCredentialHeader = (name: string): boolean =>
  HEADER.test(name) || (/^x-/i.test(name) && CUSTOM_HEADER.test(name));

/** The first place in which a key is secret. */
export function secretFrom(key: string): Place {
  if (isCredentialHeader(key)) return PLACE.plain;
  if (SHORT_NAME.test(key) || SECRET_KEY.test(key) || SECRET_ITSELF.test(key)) return PLACE.instance;
  return isSecretName(key) ? PLACE.live : PLACE.secret;
}

/** Most keys are those of caches, tables and the like, which are shorter than those of ciphers and APIs. */
export const isOrdinaryKey = (key: string, value: unknown): boolean =>
  typeof value === 'string' && value.length < MIN_KEY_LENGTH && /key$/i.test(key) && secretFrom(key) === PLACE.live;
