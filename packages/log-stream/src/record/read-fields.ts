import type { LogFields } from '@steppe/runtime';

/** Stands for a value whose getter, proxy or `toJSON` throws. */
export const UNREADABLE = '[unreadable]';

/** Reads a property of a caller's object. Never throws. */
export function readMember(parent: object, key: string | number): unknown {
  try {
    return (parent as LogFields)[key];
  } catch {
    return UNREADABLE;
  }
}

/** Copies the fields of a caller, so that each getter runs once and no output meets one. Never throws. */
export function readFields(fields: LogFields): LogFields {
  try {
    if (Object.getPrototypeOf(fields) === Object.prototype) return { ...fields };
  } catch {
    // Reading them one by one finds the culprit.
  }
  const entries: (readonly [string, unknown])[] = [];
  try {
    for (const key in fields) entries.push([key, readMember(fields, key)]);
  } catch {
    entries.push(['fields', UNREADABLE]);
  }
  return Object.fromEntries(entries);
}
