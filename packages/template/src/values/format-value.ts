import { formatFloat } from './format-float.js';
import { GoInteger, GoList, GoMap, type GoValue } from './go-value.js';
import { sortedEntries } from './map-order.js';
import { StringBuilder } from './string-builder.js';

/** Formats one value that is not a list, a map or a struct. */
export type FormatScalar = (value: string | boolean | number | bigint | GoInteger) => string;

const PLAIN: FormatScalar = (value) => {
  if (typeof value === 'number') return formatFloat(value);
  return `${value instanceof GoInteger ? value.value : value}`;
};

/**
 * Formats a value as Go's `%v` does, or with another format for the values in it: `[a b]` for lists, `map[k:v]` for maps,
 * `{a b}` for structs. Values that do not exist are `<nil>`.
 */
export function formatValue(value: GoValue, scalar: FormatScalar = PLAIN): string {
  const parts = new StringBuilder();
  write(value, scalar, parts);
  return parts.join();
}

function write(value: GoValue, scalar: FormatScalar, parts: StringBuilder): void {
  if (value === undefined || value === null) parts.push('<nil>');
  else if (value instanceof GoList) writeAll(value.items, ['[', ']'], parts, (item) => write(item, scalar, parts));
  else if (value instanceof GoMap) {
    writeAll(sortedEntries(value), ['map[', ']'], parts, ([key, item]) => {
      parts.push(key === null ? '<nil>' : scalar(key), ':');
      write(item, scalar, parts);
    });
  } else if (typeof value !== 'object' || value instanceof GoInteger) parts.push(scalar(value));
  else if (value.text !== undefined) parts.push(scalar(value.text));
  else writeAll(Object.values(value.fields), ['{', '}'], parts, (field) => write(field, scalar, parts));
}

function writeAll<T>(
  items: readonly T[],
  [open, close]: readonly [string, string],
  parts: StringBuilder,
  writeItem: (item: T) => void,
): void {
  let before = open;
  for (const item of items) {
    parts.push(before);
    writeItem(item);
    before = ' ';
  }
  parts.push(items.length === 0 ? open : '', close);
}

/** What `%v` prints. */
export const printValue = (value: GoValue): string => formatValue(value);
