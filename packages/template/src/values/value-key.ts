import { GoInteger, GoList, GoMap, typeName, type GoValue } from './go-value.js';
import { JsonNumber } from './json-number.js';
import { sortedEntries } from './map-order.js';
import { StringBuilder } from './string-builder.js';

/** A key that is equal for two values if Go's `reflect.DeepEqual` considers them equal. */
export function valueKey(value: GoValue): string {
  const parts = new StringBuilder();
  write(value, parts);
  return parts.join();
}

function write(value: GoValue, parts: StringBuilder): void {
  parts.push(typeName(value), ' ');
  if (typeof value === 'string') parts.push(JSON.stringify(value));
  else if (typeof value !== 'object') parts.push(`${value}`);
  else if (value instanceof GoInteger) parts.push(`${value.value}`);
  else if (value instanceof JsonNumber) parts.push(value.text);
  else if (value !== null) {
    parts.push('(');
    for (const [key, item] of membersOf(value)) {
      write(key, parts);
      write(item, parts);
    }
    parts.push(')');
  }
}

function membersOf(value: Exclude<GoValue, string | number | bigint | boolean | null | undefined | GoInteger>) {
  if (value instanceof GoList) return value.items.map((item) => [null, item] as const);
  return value instanceof GoMap ? sortedEntries(value) : Object.entries(value.fields);
}
