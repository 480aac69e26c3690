import { redactUrlCredentials } from '@steppe/domain';
import { isCredentialVariable } from '@steppe/domain/internal';
import { withoutServiceVariables } from '@steppe/runtime/internal';
import { wildcardMatcher } from '@steppe/values/internal';

export const DEFAULT_ALLOWED: ReadonlySet<string> = new Set(
  'PATH HOME LANG LANGUAGE LC_* TZ JAVA_HOME *_PROXY *_proxy SSL_CERT_* NODE_EXTRA_CA_CERTS'.split(' '),
);

/** Settings of the agent's own process. */
const isAgentSetting = (name: string): boolean => name === 'NODE_OPTIONS' || /^(NOMAD|STEPPE)_/.test(name);

/**
 * Returns the part of the agent's environment that tasks may see: no credentials, and nothing that is meant for the
 * agent itself.
 * @param denied - `env.denylist`, which only removes variables
 * @param allowed - `env.allowlist`, in which a wildcard matches no credentials; default: what programs need to run
 */
export function visibleHostEnvironment(
  env: Readonly<Record<string, string | undefined>>,
  denied?: ReadonlySet<string>,
  allowed: ReadonlySet<string> = DEFAULT_ALLOWED,
): Record<string, string> {
  const matchers = [...allowed].map((pattern) => wildcardMatcher(pattern));
  const isVisible = (name: string, value: string): boolean => {
    if (isAgentSetting(name) || denied?.has(name) === true) return false;
    if (allowed.has(name)) return true;
    const isCredential = isCredentialVariable(name) || redactUrlCredentials(value) !== value;
    return !isCredential && matchers.some((matches) => matches(name));
  };
  const visible = Object.entries(withoutServiceVariables(env)).filter(
    (entry): entry is [string, string] => entry[1] !== undefined && isVisible(entry[0], entry[1]),
  );
  return Object.fromEntries(visible);
}
