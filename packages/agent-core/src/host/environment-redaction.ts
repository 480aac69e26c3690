import { redactUrlCredentials } from '@steppe/domain';
import { isCredentialVariable } from '@steppe/domain/internal';
import { REDACTED } from '@steppe/values/internal';

/**
 * Redacts the environment: names stay, and secret values are replaced, even empty ones. Differs from Nomad: names that
 * contain password, key or credential are redacted too, and so are credentials in URLs.
 */
export function redactEnvironment(environment: Readonly<Record<string, string | undefined>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(environment).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, isCredentialVariable(name) ? REDACTED : redactUrlCredentials(value)]],
    ),
  );
}
