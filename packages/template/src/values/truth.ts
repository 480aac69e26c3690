import { GoInteger, GoList, GoMap, GoObject, type GoValue } from './go-value.js';

/** Whether `if` treats a value as true: everything except zero, nil, and empty strings, lists and maps. */
export function isTrue(value: GoValue): boolean {
  if (value instanceof GoList) return value.items.length > 0;
  if (value instanceof GoMap) return value.entries.size > 0;
  if (value instanceof GoInteger) return value.value !== 0n;
  return value instanceof GoObject || Number.isNaN(value) || Boolean(value);
}
