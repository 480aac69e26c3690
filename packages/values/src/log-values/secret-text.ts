import { REDACTED } from '../secret/secret.js';
import { isCredentialHeader, PLACE, secretFrom, type Place } from './secret-keys.js';

/** Matches the user and password of a URL. The digest of an image is excluded, although it also follows an `@`. */
const USER_INFO = /(https?)?:\/\/([^\s/?#"',:]*)(:(?!\d{1,5}[',])[^\s/?#"]*)?@(?!sha\d+:)/g;
/**
 * Matches a password with an unescaped `/`, `?` or `#`, which makes its URL invalid, so that an error quotes it. A port
 * is not taken for a password.
 */
const INVALID_PASSWORD = /(:\/\/[\w.%-]{1,64}:)(?!\d{0,5}[/?#',])[^\s"@]{1,128}@(?!sha\d+:)/g;
/** Matches a secret query parameter, because the errors of HTTP clients quote their URLs. */
const PASSWORD_PARAMETER =
  /([?&;#](?:password|passwd|pwd|x-amz-signature|api[-_]?key|(?:client_)?secret|(?:(?:access|refresh|id|auth|private)_|x-nomad-|x-amz-security-)?token)=)[^\s&;#"]+/gi;
/** A quick test that passes for every match of the three patterns above, and fails for most URLs. */
const MAY_HAVE_SECRET = /@|(?:pass(?:word|wd)|pwd|signature|key|secret|token)=/i;
/** What separates a name from its value in a query, a form, JSON or a header. */
const SEPARATOR = /(?:=|":|: )(?<=([\w-]{1,64})(?:=|":|: ))/g;
/** A user name that is longer than this is a token, as in the URLs of Git and Sentry. */
const MAX_USER_LENGTH = 19;
/** The length of `?pwd=a`, the shortest text that can have a secret parameter. */
const MIN_URL_LENGTH = 6;

/** Whether a text may have a URL with a user or a secret parameter. That includes the path and query of a request. */
export const mayHaveUrl = (text: string): boolean =>
  text.length >= MIN_URL_LENGTH && (text.includes('://') || text.includes('?')) && MAY_HAVE_SECRET.test(text);

/** Redacts the passwords of URLs. Outside of plain data, also cuts the text off at the value of a secret name. */
export function redactText(text: string, place: Place): string {
  const shown = mayHaveUrl(text) ? withoutPasswords(text) : text;
  if (place === PLACE.plain || text === '') return shown;
  if (place === PLACE.secret) return REDACTED;
  for (const { 0: separator, 1: name = '', index } of shown.matchAll(SEPARATOR)) {
    // Only a header's name counts before a colon, because ordinary sentences have colons too.
    if (separator === ': ' ? isCredentialHeader(name) : secretFrom(name) <= place)
      return `${shown.slice(0, index)}${separator}${REDACTED}`;
  }
  return shown;
}

const withoutPasswords = (text: string): string =>
  text
    .replace(USER_INFO, (all, web: string | undefined, user: string, password: string | undefined) => {
      if (web !== undefined && user.length > MAX_USER_LENGTH && /^[\w-]+$/.test(user)) return `${web}://${REDACTED}@`;
      return password === undefined ? all : `${web ?? ''}://${user}:${REDACTED}@`;
    })
    .replace(INVALID_PASSWORD, `$1${REDACTED}@`)
    .replace(PASSWORD_PARAMETER, `$1${REDACTED}`);
