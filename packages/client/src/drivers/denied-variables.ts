import { wildcardMatcher } from '@steppe/values/internal';

/** Returns an environment without the denied variables. `*` in a name is a wildcard. */
export function withoutVariables(
  env: Readonly<Record<string, string>>,
  denied: readonly string[],
): Readonly<Record<string, string>> {
  const matchers = denied.map((pattern) => wildcardMatcher(pattern));
  return Object.fromEntries(Object.entries(env).filter(([name]) => !matchers.some((matches) => matches(name))));
}
