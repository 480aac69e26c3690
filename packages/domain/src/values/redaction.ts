import { isSecretName, REDACTED } from '@steppe/values/internal';

export { isSecretName };

/** Variables of well-known programs that hold credentials or lead to them, although `isSecretName` does not match. */
const CREDENTIAL_VARIABLE =
  /^(?:(?:CONSUL|NOMAD|VAULT)_LICENSE(?:_PATH)?|AWS_ACCESS_KEY_ID|AWS_METADATA_URL|DOCKER_AUTH_CONFIG|SSHPASS|STEPPE_CONNECTION)$/;

/** Whether an environment variable is hidden from tasks and from diagnostic output, whatever its value. */
export const isCredentialVariable = (name: string): boolean =>
  isSecretName(name) || isSecretName(name.toUpperCase()) || CREDENTIAL_VARIABLE.test(name);

/** Only the last character of the scheme is matched: a search for its start would take quadratic time. */
const USER_INFO = /([a-z0-9+.-]:\/\/)[^\s/?#@]*@/gi;

/** Replaces the credentials of every URL in a string: `postgres://user:pw@host/db` keeps everything but `user:pw`. */
export function redactUrlCredentials(text: string): string {
  // Almost no string contains credentials, and this check is cheaper than the replacement.
  return text.includes('://') && text.includes('@') ? text.replace(USER_INFO, `$1${REDACTED}@`) : text;
}
