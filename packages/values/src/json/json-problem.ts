import { kindOf } from '../types/kind-of.js';

/** A part of a value that JSON would change or lose. */
export interface JsonProblem {
  /** Such as `.items[0].due`; empty for the value itself. */
  readonly path: string;
  /** Such as `a Date`. */
  readonly kind: string;
}

/** Finds the first part of a value that would not be read back as it is. A field may be `undefined`, which reads the same. */
export function jsonProblem(value: unknown, parents: Set<object> = new Set()): JsonProblem | undefined {
  if (value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value))
    return undefined;
  if (typeof value !== 'object' || !(Array.isArray(value) || hasOnlyFields(value)))
    return { path: '', kind: kindOf(value) };
  if (parents.has(value)) return { path: '', kind: 'a circular reference' };
  parents.add(value);
  const isList = Array.isArray(value);
  for (const [key, part] of isList ? value.entries() : Object.entries(value)) {
    const found = part === undefined && !isList ? undefined : jsonProblem(part, parents);
    if (found !== undefined) return { ...found, path: (isList ? `[${key}]` : `.${key}`) + found.path };
  }
  parents.delete(value);
  return undefined;
}

/** Whether it inherits no methods or getters but those of every object. `Object.prototype` differs between realms. */
function hasOnlyFields(value: object): boolean {
  for (let type = Reflect.getPrototypeOf(value); type !== null; type = Reflect.getPrototypeOf(type)) {
    if (Reflect.getPrototypeOf(type) !== null && Reflect.ownKeys(type).some((key) => key !== 'constructor'))
      return false;
  }
  return true;
}
