type Strings = Readonly<Record<string, string>>;

/** A default that a stored value overrides is kept under this prefix, so that it returns when the value is unset. */
const OVERRIDDEN = 'STEPPE_DEFAULT_';
const REFERENCE = /\$\{secret\.env\.(([\w.-]{1,500})-\d{13})\}$/;

/** The environment of a task. @param keys - for each stored value, the key of its item */
export function withStored(defaults: Strings, keys: Strings): Strings {
  const env = new Map(Object.entries(defaults));
  for (const [name, key] of Object.entries(keys)) {
    const before = env.get(name);
    if (before !== undefined) env.set(`${OVERRIDDEN}${name}`, before);
    // The app would not start without the options of its command.
    env.set(name, `${name === 'NODE_OPTIONS' && before !== undefined ? `${before} ` : ''}\${secret.env.${key}}`);
  }
  return Object.fromEntries(env);
}

/** The inverse of {@link withStored}. */
export function splitStored(env: Strings | null | undefined): { readonly defaults: Strings; readonly keys: Strings } {
  // Releases of 0.3.0 have not kept the default.
  const defaults = new Map([['NODE_ENV', 'production']]);
  const keys = new Map<string, string>();
  for (const [name, value] of Object.entries(env ?? {})) {
    const [, key, storedAs] = REFERENCE.exec(value) ?? [];
    // Under another name, a secret could pass for a public value.
    if (key === undefined || storedAs !== name)
      defaults.set(name.startsWith(OVERRIDDEN) ? name.slice(OVERRIDDEN.length) : name, value);
    else keys.set(name, key);
  }
  return { defaults: Object.fromEntries(defaults), keys: Object.fromEntries(keys) };
}

/** The names of the values that are added, changed or removed. */
export const changedValues = (before: Strings, after: Strings): readonly string[] =>
  Object.keys({ ...before, ...after }).filter((name) => before[name] !== after[name]);

type TaskEnvs = readonly (Strings | null | undefined)[];

/**
 * The stored values that a revert from one version of a job to another changes, given the environments of their tasks.
 * An old value may be a revoked password, so the caller of such a revert has to choose it.
 */
export function revertedValues(current: TaskEnvs, earlier: TaskEnvs): readonly string[] {
  const keysOf = (envs: TaskEnvs): Strings =>
    Object.fromEntries(envs.flatMap((env) => Object.entries(splitStored(env).keys)));
  return changedValues(keysOf(current), keysOf(earlier));
}
