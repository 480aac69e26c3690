import { formatFloat } from './format-float.js';
import { GoInteger, GoList, GoMap, GoObject, typeName, type GoValue } from './go-value.js';
import { sortedEntries } from './map-order.js';
import { StringBuilder } from './string-builder.js';

/** Formats one value that is not a list, a map or a struct. */
export type FormatScalar = (value: string | boolean | number | bigint | GoInteger, type?: string) => string;

const PLAIN: FormatScalar = (value) => {
  if (typeof value === 'number') return formatFloat(value);
  return `${value instanceof GoInteger ? value.value : value}`;
};

/**
 * Formats a value as Go's `%v` does, or with another format for the values in it: `[a b]` for lists, `map[k:v]` for maps,
 * `{a b}` for structs. Values that do not exist are `<nil>`.
 * @param flag - `+` adds the names of fields, and `#` writes Go's syntax
 */
export function formatValue(root: GoValue, scalar: FormatScalar = PLAIN, flag: '' | '+' | '#' = ''): string {
  const parts = new StringBuilder();
  const isSyntax = flag === '#';
  const write = (value: GoValue): void => {
    if (value === undefined || value === null) return parts.push(isSyntax ? 'interface {}(nil)' : '<nil>');
    if (typeof value !== 'object' || value instanceof GoInteger) return parts.push(scalar(value));
    if (value instanceof GoObject && value.text !== undefined) return parts.push(scalar(value.text, value.type));
    const [open, close] = isSyntax ? [`${typeName(value).replace(/^\*/, '')}{`, '}'] : bracketsOf(value);
    let before = '';
    const writeMember = (label: string, member: GoValue): void => {
      parts.push(before, label);
      write(member);
      before = isSyntax ? ', ' : ' ';
    };
    parts.push(open);
    if (value instanceof GoList) {
      for (const item of value.items) writeMember('', item);
    } else if (value instanceof GoMap) {
      for (const [key, item] of sortedEntries(value)) writeMember(`${key === null ? '<nil>' : scalar(key)}:`, item);
    } else {
      for (const [name, field] of Object.entries(value.fields)) writeMember(flag === '' ? '' : `${name}:`, field);
    }
    parts.push(close);
  };
  write(root);
  return parts.join();
}

function bracketsOf(value: GoList | GoMap | GoObject): readonly [string, string] {
  if (value instanceof GoObject) return ['{', '}'];
  return [value instanceof GoMap ? 'map[' : '[', ']'];
}

/** Functions print `&` before a pointer to a struct; an action prints only the struct. */
export const pointerSign = (value: GoValue): string =>
  value instanceof GoObject && value.text === undefined && value.type.startsWith('*') ? '&' : '';

/** What `%v` prints. */
export const printValue = (value: GoValue): string => pointerSign(value) + formatValue(value);
