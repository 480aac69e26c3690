import { isCredentialVariable } from '@steppe/domain/internal';

/**
 * The names of the variables that a task inherited before `env.allowlist` had a default. A run from that time keeps them,
 * because its templates would otherwise change, and restart it.
 * @param denied - `env.denylist`, which replaced the rule for credentials
 */
export const formerlyInherited = (env: object, denied: ReadonlySet<string> | undefined): ReadonlySet<string> =>
  new Set(Object.keys(env).filter((name) => denied !== undefined || !isCredentialVariable(name)));
