import { isSecretName, redactUrlCredentials } from '@steppe/domain';
import { REDACTED } from '@steppe/values/internal';

/** Variables that Nomad hides although their names do not indicate a secret. */
const NAMED = new Set([
  'CONSUL_TOKEN',
  'CONSUL_HTTP_TOKEN',
  'CONSUL_HTTP_TOKEN_FILE',
  'NOMAD_TOKEN',
  'VAULT_TOKEN',
  'CONSUL_LICENSE',
  'NOMAD_LICENSE',
  'VAULT_LICENSE',
  'CONSUL_LICENSE_PATH',
  'NOMAD_LICENSE_PATH',
  'VAULT_LICENSE_PATH',
  'AWS_ACCESS_KEY_ID',
  'AWS_SECRET_ACCESS_KEY',
  'AWS_SESSION_TOKEN',
  'AWS_METADATA_URL',
  'GOOGLE_APPLICATION_CREDENTIALS',
  'GOOGLE_OAUTH_ACCESS_TOKEN',
]);

/**
 * Redacts the environment: names stay, and secret values are replaced, even empty ones. Differs from Nomad: names that
 * contain password, key or credential are redacted too, and so are credentials in URLs.
 */
export function redactEnvironment(environment: Readonly<Record<string, string | undefined>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(environment).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, isHidden(name) ? REDACTED : redactUrlCredentials(value)]],
    ),
  );
}

const isHidden = (name: string): boolean =>
  /TOKEN|SECRET/.test(name.toUpperCase()) || NAMED.has(name) || isSecretName(name);
