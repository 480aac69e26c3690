import { types } from 'node:util';
import { isPlain } from '../format/json-value.js';

/** Copies plain objects, collections, dates and bytes at any depth. Other instances stay, because a copy may not work. Never throws. */
export function copyData(value: unknown, copies?: Map<object, object>): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const known = copies ?? new Map<object, object>();
  if (known.has(value)) return known.get(value);
  const copy = (member: unknown): unknown => copyData(member, known);
  try {
    if (types.isDate(value)) return new Date(value);
    if (value instanceof Uint8Array) return Uint8Array.prototype.slice.call(value);
    if (!types.isMap(value) && !types.isSet(value) && !Array.isArray(value) && !isPlain(value)) return value;
    const made = types.isMap(value)
      ? new Map()
      : types.isSet(value)
        ? new Set()
        : Array.isArray(value)
          ? [...value]
          : { ...value };
    known.set(value, made);
    if (made instanceof Map) (value as Map<unknown, unknown>).forEach((member, key) => made.set(key, copy(member)));
    else if (made instanceof Set) (value as Set<unknown>).forEach((member) => made.add(copy(member)));
    else for (const [key, member] of Object.entries(made)) Reflect.set(made, key, copy(member));
    return made;
  } catch {
    // A getter or a proxy has refused, and the lines say so.
    return value;
  }
}
