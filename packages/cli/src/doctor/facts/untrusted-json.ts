import { jsonField } from '../../shared/json-field.js';

/** A node writes its own replies, so nothing in them has its documented type or size for certain. */
const MAX_ITEMS = 100;
const MAX_TEXT = 2_000;

/** @param path - names of fields, separated by dots */
export const valueAt = (value: unknown, path: string): unknown => path.split('.').reduce<unknown>(jsonField, value);

/** Empty unless the value is a string. */
export function textAt(value: unknown, path: string): string {
  const found = valueAt(value, path);
  return typeof found === 'string' ? found.slice(0, MAX_TEXT) : '';
}

/** 0 unless the value is a number. */
export function numberAt(value: unknown, path: string): number {
  const found = valueAt(value, path);
  return typeof found === 'number' && Number.isFinite(found) ? found : 0;
}

export function itemsAt(value: unknown, path: string): readonly unknown[] {
  const found = valueAt(value, path);
  return Array.isArray(found) ? found.slice(0, MAX_ITEMS) : [];
}
