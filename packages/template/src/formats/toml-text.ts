import { compareBytes, trimSpace } from '@steppe/values';
import { formatFloat } from '../values/format-float.js';
import { GoInteger, GoList, GoMap, GoObject, integerOf, type GoValue } from '../values/go-value.js';
import { JsonNumber } from '../values/json-number.js';
import { quoteWithBytes } from '../values/quote-text.js';
import { StringBuilder } from '../values/string-builder.js';

/**
 * Encodes a map as TOML: plain values first, then tables, indented by two spaces.
 * @throws an `Error` if TOML cannot represent a value
 */
export function tomlText(table: Table): string {
  const parts = new StringBuilder();
  writeTable(table, [], parts);
  return trimSpace(parts.join());
}

type Table = GoMap | GoObject;
type Entry = readonly [string, GoValue];

const isTable = (value: GoValue): value is Table =>
  value instanceof GoMap ||
  (value instanceof GoObject && !(value instanceof JsonNumber) && integerOf(value) === undefined);

/** The elements of an array of tables. @throws an `Error` if an element is nil */
function tablesOf(value: GoValue): readonly Table[] | undefined {
  if (!(value instanceof GoList) || value.items.length === 0) return undefined;
  if (value.items.some((item) => item === null || item === undefined)) {
    throw new Error('toml: cannot encode array with nil element');
  }
  const tables = value.items.filter(isTable);
  return tables.length === value.items.length ? tables : undefined;
}

/** The entries of a table: inline values first, then sub-tables. */
function entriesOf(table: Table): { readonly plain: readonly Entry[]; readonly tables: readonly Entry[] } {
  if (table instanceof GoMap && table.keyType !== 'string') {
    throw new Error('toml: cannot encode a map with non-string key type');
  }
  const all: readonly Entry[] =
    table instanceof GoObject
      ? Object.entries(table.fields)
      : Array.from(table.entries, ([key, value]) => [`${key}`, value] as const).toSorted(([a], [b]) =>
          compareBytes(a, b),
        );
  const known = all.filter(([, value]) => value !== null && value !== undefined);
  const isSeparate = ([, value]: Entry): boolean => isTable(value) || tablesOf(value) !== undefined;
  return { plain: known.filter((entry) => !isSeparate(entry)), tables: known.filter(isSeparate) };
}

function writeTable(table: Table, path: readonly string[], parts: StringBuilder): void {
  const { plain, tables } = entriesOf(table);
  for (const [key, value] of plain) {
    parts.push('  '.repeat(path.length), tomlKey(key), ' = ');
    writeValue(value, parts);
    parts.push('\n');
  }
  for (const [key, value] of tables) {
    const inner = [...path, tomlKey(key)];
    const name = inner.join('.');
    const indent = '  '.repeat(path.length);
    if (isTable(value)) {
      parts.push(path.length === 0 ? '\n' : '', indent, `[${name}]\n`);
      writeTable(value, inner, parts);
    }
    for (const each of tablesOf(value) ?? []) {
      parts.push('\n', indent, `[[${name}]]\n`);
      writeTable(each, inner, parts);
    }
  }
}

function writeValue(value: GoValue, parts: StringBuilder): void {
  if (value instanceof JsonNumber) return writeValue(value.json, parts);
  const integer = integerOf(value);
  if (integer !== undefined) return parts.push(`${integer}`);
  if (value instanceof GoList) return writeAll('[]', value.items, parts, (item) => writeValue(item, parts));
  if (isTable(value)) {
    const { plain, tables } = entriesOf(value);
    return writeAll('{}', [...plain, ...tables], parts, ([key, item]) => {
      parts.push(tomlKey(key), ' = ');
      writeValue(item, parts);
    });
  }
  parts.push(scalarText(value));
}

function writeAll<T>(brackets: string, items: readonly T[], parts: StringBuilder, write: (item: T) => void): void {
  parts.push(brackets.charAt(0));
  for (const [n, item] of items.entries()) {
    if (n > 0) parts.push(', ');
    write(item);
  }
  parts.push(brackets.charAt(1));
}

function scalarText(value: Exclude<GoValue, GoList | Table>): string {
  if (value === null || value === undefined) throw new Error('toml: cannot encode array with nil element');
  if (typeof value === 'string') return quoted(value);
  if (value instanceof GoInteger) return `${value.value}`;
  if (typeof value !== 'number') return `${value}`;
  if (Number.isNaN(value)) return 'nan';
  if (!Number.isFinite(value)) return value < 0 ? '-inf' : 'inf';
  const text = formatFloat(value);
  return /[.e]/.test(text) ? text : `${text}.0`;
}

const tomlKey = (key: string): string => (/^[\w-]+$/.test(key) ? key : quoted(key));

/** JSON quotes strings in the same way, except for this character. */
const quoted = (text: string): string =>
  quoteWithBytes(text, JSON.stringify, (byte) => byte).replaceAll('\x7f', '\\u007f');
