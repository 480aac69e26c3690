import type { Logger } from '@steppe/runtime';

/** Names of each list in `client { options { … } }`; the later ones are from older configurations. */
const ALLOWED = ['allowlist', 'whitelist'];
const DENIED = ['denylist', 'blacklist'];

/**
 * Reads the lists of task drivers that a node may use. Without a list of allowed names, all are allowed.
 * @param options - `client.options`, such as `driver.denylist = "raw_exec,docker"`
 */
export function permittedNames(kind: 'driver', options: Readonly<Record<string, string>>): (name: string) => boolean {
  const allowed = allowlist(kind, options) ?? new Set();
  const denied = denylist(kind, options) ?? new Set();
  return (name) => (allowed.size === 0 || allowed.has(name)) && !denied.has(name);
}

/** Reads `<kind>.allowlist`; `undefined` if it is not set. */
export const allowlist = (kind: string, options: Readonly<Record<string, string>>): ReadonlySet<string> | undefined =>
  listOption(options, ...ALLOWED.map((list) => `${kind}.${list}`));

/** Logs each name in a list option that is not one of the `known` ones. */
export function warnAboutUnknownNames(
  option: string,
  { names, known }: { readonly names: Iterable<string>; readonly known: readonly string[] },
  logger: Logger,
): void {
  for (const name of names) {
    if (known.includes(name)) continue;
    logger.warn('unknown name in client option', { option, name, known: known.toSorted().join(',') });
  }
}

/** Reads `<kind>.denylist`; `undefined` if it is not set. */
export const denylist = (kind: string, options: Readonly<Record<string, string>>): ReadonlySet<string> | undefined =>
  listOption(options, ...DENIED.map((list) => `${kind}.${list}`));

/** Reads a list with commas from the first of the keys that is set. */
export function listOption(
  options: Readonly<Record<string, string>>,
  ...keys: readonly string[]
): ReadonlySet<string> | undefined {
  const text = keys.map((key) => options[key]).find((value) => value !== undefined);
  return text === undefined ? undefined : new Set(text.split(',').flatMap((name) => name.trim() || []));
}
