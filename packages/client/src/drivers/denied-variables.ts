/** Returns an environment without the denied variables. `*` in a name is a wildcard. */
export function withoutVariables(
  env: Readonly<Record<string, string>>,
  denied: readonly string[],
): Readonly<Record<string, string>> {
  const patterns = denied.map((name) => new RegExp(`^${name.split('*').map(escaped).join('.*')}$`, 's'));
  return Object.fromEntries(Object.entries(env).filter(([name]) => !patterns.some((pattern) => pattern.test(name))));
}

const escaped = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
