import { isObject } from '@steppe/values/internal';

/** An object of unknown content, such as a response of the engine. */
export type Fields = Readonly<Record<string, unknown>>;

/** Returns the value at the end of a path of keys; `undefined` if a part is missing. */
export function valueAt(value: unknown, ...path: readonly string[]): unknown {
  let found = value;
  for (const key of path) found = isObject(found) && Object.hasOwn(found, key) ? found[key] : undefined;
  return found;
}

/** An object; empty if it is missing. */
export function fieldsAt(value: unknown, ...path: readonly string[]): Fields {
  const found = valueAt(value, ...path);
  return isObject(found) ? found : {};
}

/** A string; empty if it is missing. */
export function textAt(value: unknown, ...path: readonly string[]): string {
  const found = valueAt(value, ...path);
  return typeof found === 'string' ? found : '';
}

/** A number; 0 if it is missing. */
export function numberAt(value: unknown, ...path: readonly string[]): number {
  const found = valueAt(value, ...path);
  return typeof found === 'number' ? found : 0;
}

export const flagAt = (value: unknown, ...path: readonly string[]): boolean => valueAt(value, ...path) === true;

/** A list; empty if it is missing. */
export function listAt(value: unknown, ...path: readonly string[]): readonly unknown[] {
  const found = valueAt(value, ...path);
  return Array.isArray(found) ? found : [];
}

/** Parses JSON; `undefined` if it is invalid. */
export function parsedJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
