import { isSecretName } from '@steppe/domain';
import { withoutServiceVariables } from '@steppe/runtime/internal';

/** Settings of the agent's own process. */
const isAgentSetting = (name: string): boolean => name === 'NODE_OPTIONS' || /^(NOMAD|STEPPE)_/.test(name);

/**
 * Returns the part of the agent's environment that tasks may see: no secrets, and nothing that is meant for the agent itself.
 * @param denied - the names of the secrets; default: every name that looks like that of a secret
 */
export function visibleHostEnvironment(
  env: Readonly<Record<string, string | undefined>>,
  denied?: ReadonlySet<string>,
): Record<string, string> {
  const isDenied = (name: string): boolean =>
    denied?.has(name) ?? (name === 'GOOGLE_APPLICATION_CREDENTIALS' || isSecretName(name));
  const visible = Object.entries(withoutServiceVariables(env)).filter(
    (entry): entry is [string, string] => entry[1] !== undefined && !isAgentSetting(entry[0]) && !isDenied(entry[0]),
  );
  return Object.fromEntries(visible);
}
