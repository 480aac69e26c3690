import { isSecretName } from '../secret/secret-name.js';

/** The kinds of places in which a value can be. Each place redacts more than the one before it. */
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
const SHORT_NAME = /^(?:auth|encrypt|pass|pwd|pfx|jwt|bearer|cookies|session[-_]?id)$|[-_](?:auth|pass|pwd|jwt)$/i;
const CAMEL_NAME = /[a-z](?:Auth|Pass|Pwd|Jwt)$/;
const PASSWORD = /pass(?:w(?:or)?d|phrase|code)/i;
/** Matches keys that name the secret itself, unlike `tokenType` and `secretName`. */
const SECRET_ITSELF = /(?:token|secret|credential)(?:s|[-_]?(?:value|string))?$|secret[-_]?id$/i;
const SECRET_KEY =
  /(?:api|access|auth|master|private|secret|encrypt(?:ion)?|signing|subscription|gossip|cluster|client|hmac|ssh|tls|ssl)[-_]?keys?$/i;
/** Matches keys that only look secret: pagination cursors, rates, and facts about a password. */
const HARMLESS = /(?:next|page|continuation|per)[-_]?token$|[-_]at$|(?:file|path|policy|length|(?:ed|es)at)$/i;
/**
 * Matches keys whose value is secret even if it is a number. A number under any other secret key is a count, as in
 * `maxTokens`.
 */
const NUMERIC_SECRET = /(?:pass(?:w(?:or)?d|phrase|code)|pwd|token|secret|api[-_]?key)$/i;
const VALUE_KEYS: ReadonlySet<string> = new Set(['value', 'Value', 'VALUE', 'values', 'Values']);
const MIN_KEY_LENGTH = 16;

export const isCredentialHeader = (name: string): boolean =>
  HEADER.test(name) || (/^x-/i.test(name) && CUSTOM_HEADER.test(name));

/** The first place in which a key is secret. */
export function secretFrom(key: string): Place {
  if (isCredentialHeader(key)) return PLACE.plain;
  const isNamed = [SHORT_NAME, CAMEL_NAME, PASSWORD, SECRET_ITSELF, SECRET_KEY].some((names) => names.test(key));
  if (isNamed && !HARMLESS.test(key)) return PLACE.plain;
  return isSecretName(key) ? PLACE.live : PLACE.secret;
}

/** Whether the first half of a pair, such as an entry of an environment, says that the second is secret. */
export const namesSecret = (name: unknown): boolean =>
  typeof name === 'string' && /^[\w.-]{1,64}$/.test(name) && secretFrom(name) === PLACE.plain;

export const isValueKey = (key: string): boolean => VALUE_KEYS.has(key);

/** Whether the member `value` of an object is secret, because its `name` or `key` says so. */
export const isSecretPair = (read: (key: string) => unknown): boolean =>
  ['name', 'key', 'Name', 'Key', 'NAME', 'KEY'].some((key) => namesSecret(read(key)));

export const isSecretNumber = (key: string, value: unknown): boolean =>
  (typeof value === 'number' || typeof value === 'bigint') && NUMERIC_SECRET.test(key);

/**
 * Whether a field named like `key` is harmless. Most such values are keys of caches or tables, which are shorter than
 * the keys of ciphers and APIs.
 */
export const isOrdinaryKey = (key: string, value: unknown): boolean =>
  typeof value === 'string' && value.length < MIN_KEY_LENGTH && /key$/i.test(key) && secretFrom(key) === PLACE.live;
