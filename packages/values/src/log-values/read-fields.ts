import { types } from 'node:util';

export type Fields = Readonly<Record<string, unknown>>;

/** Stands for a value whose getter, proxy or `toJSON` throws. */
export const UNREADABLE = '[unreadable]';

/** Reads a property of a caller's object. Never throws. */
export function readMember(parent: object, key: string | number): unknown {
  try {
    return (parent as Fields)[key];
  } catch {
    return UNREADABLE;
  }
}

/** Copies the fields of a caller, so that each getter runs once, and never inside an output. Never throws. */
export function readFields(fields: Fields, isLiteral: boolean): Record<string, unknown> {
  try {
    if (isLiteral) return { ...fields };
  } catch {
    // The fields are read one by one below, to find the one that throws.
  }
  const entries: (readonly [string, unknown])[] = [];
  try {
    for (const key in fields) entries.push([key, readMember(fields, key)]);
  } catch {
    entries.push(['fields', UNREADABLE]);
  }
  return Object.fromEntries(entries);
}

/** Whether a value is printed as its message; includes errors from other realms. */
export function isError(value: unknown): boolean {
  try {
    // The native check is slow, and only needed for other realms.
    return value instanceof Error || (!(value instanceof Object) && types.isNativeError(value));
  } catch {
    // Reading the prototype of a proxy may throw.
    return false;
  }
}

/** Reads a property, also an inherited one, unless that would run a getter. Never throws. */
export function peekMember(parent: object, key: string): unknown {
  try {
    if (!(key in parent)) return undefined;
    for (let owner: object | null = parent; owner !== null; owner = Reflect.getPrototypeOf(owner)) {
      const descriptor = Reflect.getOwnPropertyDescriptor(owner, key);
      if (descriptor !== undefined) return descriptor.value;
    }
  } catch {
    // Reading a descriptor from a proxy may throw.
  }
  return undefined;
}
