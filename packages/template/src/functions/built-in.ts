import { bytesFromText, textFromBytes } from '../values/bytes.js';
import { isEqual, isLess } from '../values/comparison.js';
import { printValue } from '../values/format-value.js';
import { goFunction, goVariadic, type GoFunctions } from '../values/go-function.js';
import {
  GoInteger,
  GoList,
  GoMap,
  integerOf,
  missingValue,
  typeName,
  type GoFunction,
  type GoValue,
} from '../values/go-value.js';
import { JsonNumber } from '../values/json-number.js';
import { goPrintf } from '../values/printf.js';
import { isTrue } from '../values/truth.js';

const isString = (value: GoValue): boolean => typeof value === 'string' || value instanceof JsonNumber;

/** Joins values like Go's `fmt.Sprint`: with a space between two values if neither is a string. */
const printAll = (...values: readonly GoValue[]): string =>
  values
    .map((value, n) => {
      const isApart = n > 0 && !isString(value) && !isString(values[n - 1]);
      return `${isApart ? ' ' : ''}${printValue(value)}`;
    })
    .join('');

function lengthOf(value: GoValue): bigint {
  if (typeof value === 'string') return BigInt(bytesFromText(value).length);
  if (value instanceof JsonNumber) return BigInt(value.text.length);
  if (value instanceof GoList) return BigInt(value.items.length);
  if (value instanceof GoMap) return BigInt(value.entries.size);
  throw new Error(value === undefined || value === null ? 'len of nil pointer' : `len of type ${typeName(value)}`);
}

/** Converts the value to an index below the given length. @throws an `Error` if it is not one */
function positionOf(index: GoValue, length: number): number {
  const position = integerOf(index);
  if (position === undefined) {
    const isNothing = index === undefined || index === null;
    throw new Error(
      isNothing ? 'cannot index slice/array with nil' : `cannot index slice/array with type ${typeName(index)}`,
    );
  }
  if (position < 0n || position > BigInt(length)) throw new Error(`index out of range: ${position}`);
  return Number(position);
}

function elementOf(value: GoValue, index: GoValue): GoValue {
  if (value === undefined || value === null) throw new Error('index of untyped nil');
  if (value instanceof GoMap) {
    if (value.keyType === 'string' && typeof index !== 'string') {
      throw new Error(`value has type ${typeName(index)}; should be string`);
    }
    const key = integerOf(index) ?? index;
    if (typeof key === 'object' && key !== null) throw new Error(`unhashable type: ${typeName(index)}`);
    return value.entries.get(key ?? null) ?? missingValue(value);
  }
  const items = typeof value === 'string' ? bytesFromText(value) : value instanceof GoList ? value.items : undefined;
  if (items === undefined) throw new Error(`can't index item of type ${typeName(value)}`);
  const position = positionOf(index, items.length);
  if (position === items.length) throw new Error(`index out of range: ${position}`);
  const item = items[position];
  return typeof value === 'string' ? new GoInteger('uint8', BigInt(item as number)) : item;
}

function slice(value: GoValue, ...indexes: readonly GoValue[]): GoValue {
  if (value === undefined || value === null) throw new Error('slice of untyped nil');
  const isText = typeof value === 'string';
  if (!isText && !(value instanceof GoList)) throw new Error(`can't slice item of type ${typeName(value)}`);
  if (indexes.length > 3) throw new Error(`too many slice indexes: ${indexes.length}`);
  if (isText && indexes.length === 3) throw new Error('cannot 3-index slice a string');
  const items = isText ? bytesFromText(value) : value.items;
  const positions = indexes.map((index) => positionOf(index, items.length));
  const [from = 0, to = items.length, most = to] = positions;
  if (from > to) throw new Error(`invalid slice index: ${from} > ${to}`);
  if (to > most) throw new Error(`invalid slice index: ${to} > ${most}`);
  return isText
    ? textFromBytes(bytesFromText(value).subarray(from, to))
    : new GoList(value.elementType, value.items.slice(from, to));
}

const HTML: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&#34;',
  "'": '&#39;',
  '\0': '\uFFFD',
};

const escapeHtml = (text: string): string => text.replace(/[&<>"'\0]/g, (char) => HTML[char] ?? char);

/** Escapes a string for a JavaScript string literal. */
const escapeScript = (text: string): string =>
  text.replace(/[\\'"]/g, '\\$&').replace(/[<>&=]|[^\p{L}\p{M}\p{N}\p{P}\p{S}\p{Cs} \x7f]/gu, (char) =>
    // Characters outside the BMP need two escapes.
    Array.from({ length: char.length }, (_, n) => `\\u${hex(char.charCodeAt(n), 4)}`).join(''),
  );

const escapeQuery = (text: string): string =>
  bytesFromText(text)
    .toString('latin1')
    .replace(/[^\w.~-]/g, (char) => `%${hex(char.charCodeAt(0), 2)}`)
    .replaceAll('%20', '+');

const hex = (value: number, digits: number): string => value.toString(16).toUpperCase().padStart(digits, '0');

const escaper = (escape: (text: string) => string): GoFunction =>
  goVariadic([], 'interface {}', (...values) => escape(printAll(...values.map((value) => value ?? '<no value>'))));

const less = (a: GoValue, b: GoValue): boolean => isLess(a, b);

/** The built-in functions. The evaluator short-circuits `and` and `or`. */
export const BUILT_IN_FUNCTIONS: GoFunctions = {
  and: goVariadic(
    ['interface {}'],
    'interface {}',
    (...values) => values.find((value) => !isTrue(value)) ?? values.at(-1),
  ),
  or: goVariadic(['interface {}'], 'interface {}', (...values) => values.find(isTrue) ?? values.at(-1)),
  not: goFunction(['interface {}'], (value) => !isTrue(value)),
  len: goFunction(['interface {}'], lengthOf),
  index: goVariadic(['interface {}'], 'interface {}', (value, ...indexes) => indexes.reduce(elementOf, value)),
  slice: goVariadic(['interface {}'], 'interface {}', slice),
  eq: goVariadic(['interface {}'], 'interface {}', (value, ...others) => {
    if (others.length === 0) throw new Error('missing argument for comparison');
    return others.some((other) => isEqual(value, other));
  }),
  ne: goFunction(['interface {}', 'interface {}'], (a, b) => !isEqual(a, b)),
  lt: goFunction(['interface {}', 'interface {}'], less),
  le: goFunction(['interface {}', 'interface {}'], (a, b) => less(a, b) || isEqual(a, b)),
  gt: goFunction(['interface {}', 'interface {}'], (a, b) => !(less(a, b) || isEqual(a, b))),
  ge: goFunction(['interface {}', 'interface {}'], (a, b) => !less(a, b)),
  print: goVariadic([], 'interface {}', printAll),
  println: goVariadic([], 'interface {}', (...values) => `${values.map(printValue).join(' ')}\n`),
  printf: goVariadic(['string'], 'interface {}', (format, ...values) => goPrintf(format, values)),
  html: escaper(escapeHtml),
  js: escaper(escapeScript),
  urlquery: escaper(escapeQuery),
  call: goVariadic(['interface {}'], 'interface {}', (value) => {
    throw new Error(`non-function ${printValue(value)} of type ${typeName(value)}`);
  }),
};
