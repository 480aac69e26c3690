import { quoteYaml, trimSpace, yamlBlock } from '@steppe/values';
import { needsYamlEscapes } from '@steppe/values/internal';
import { bytesFromText, hasRawBytes } from '../values/bytes.js';
import { formatFloat } from '../values/format-float.js';
import { GoList, GoObject, integerOf, type GoKey, type GoMap, type GoValue } from '../values/go-value.js';
import { JsonNumber } from '../values/json-number.js';
import { StringBuilder } from '../values/string-builder.js';
import { needsQuotes } from './yaml-scalar.js';

/** Longer keys and multi-line keys get their own line. */
const MAX_KEY = 128;
const LINE_END = /[\n\r\x85\u2028\u2029]/;

/** Order of equal numbers. */
const KINDS: readonly string[] = ['boolean', 'bigint', 'number'];

const LETTER = /^\p{L}/u;

/** Characters that would end a plain scalar or change its meaning. */
const INDICATOR = /^(?:---|\.\.\.|[#,[\]{}&*!|>'"%@`]|[?:-](?:[ \t]|$))|:(?:[ \t]|$)|[ \t]#|^ | $/;

/** Lines are folded at the first space after this column. */
const WIDTH = 80;

/** Encodes a value as YAML 1.1 without leading or trailing whitespace. */
export function yamlText(value: GoValue): string {
  const writer = new YamlWriter();
  writer.write(value, { indent: -2, isBelowKey: false });
  return trimSpace(writer.text());
}

interface Place {
  /** Indentation of the list or map around the value. */
  readonly indent: number;
  /** Whether the value follows a key on the same line. */
  readonly isBelowKey: boolean;
}

class YamlWriter {
  readonly #parts = new StringBuilder();
  /** Characters in the current line. */
  #column = 0;

  text(): string {
    return this.#parts.join();
  }

  write(value: GoValue, place: Place): void {
    if (value instanceof JsonNumber) return this.write(value.json, place);
    if (value instanceof GoList && value.items.length > 0) {
      // Lists below a key are not indented.
      const indent = place.isBelowKey ? place.indent : place.indent + 2;
      for (const [n, item] of value.items.entries()) {
        this.#startLine(indent, n === 0 && !place.isBelowKey);
        this.#push('-');
        this.write(item, { indent, isBelowKey: false });
      }
      return;
    }
    const entries = entriesOf(value);
    if (entries === undefined || entries.length === 0) return this.#writeScalar(value, Math.max(place.indent, 0) + 2);
    for (const [n, [key, item]] of entries.entries()) {
      this.#startLine(place.indent + 2, n === 0 && !place.isBelowKey);
      this.#writeEntry(key, item, place.indent + 2);
    }
  }

  #writeEntry(key: GoKey, item: GoValue, indent: number): void {
    if (typeof key !== 'string' || (!LINE_END.test(key) && Buffer.byteLength(key) <= MAX_KEY)) {
      this.#push(typeof key === 'string' ? yamlLine(key, needsQuotes(key)) : scalarText(key));
      this.#push(':');
      return this.write(item, { indent, isBelowKey: true });
    }
    this.#push('?');
    this.#writeScalar(key, indent + 2);
    this.#startLine(indent, false);
    this.#push(':');
    this.write(item, { indent, isBelowKey: false });
  }

  /** Starts a new line, or continues after the indicator that began the current one. */
  #startLine(indent: number, isFirst: boolean): void {
    if (isFirst) return this.#push(this.#column === 0 ? '' : ' ');
    if (this.#column > 0) this.#push('\n');
    this.#push(' '.repeat(indent));
  }

  #writeScalar(value: GoValue, indent: number): void {
    if (this.#column > 0) this.#push(' ');
    if (typeof value !== 'string') return this.#push(scalarText(value));
    if (hasRawBytes(value)) return this.#push(binaryText(value, ' '.repeat(indent)));
    const block = yamlBlock(value, ' '.repeat(indent));
    if (block !== undefined) return this.#push(`${block}\n`);
    this.#push(foldYamlLine(yamlLine(value, needsQuotes(value)), this.#column, indent));
  }

  #push(text: string): void {
    this.#parts.push(text);
    const line = text.lastIndexOf('\n');
    const rest = text.slice(line + 1);
    this.#column = (line === -1 ? this.#column : 0) + Array.from(rest).length;
  }
}

function entriesOf(value: GoValue): readonly (readonly [GoKey, GoValue])[] | undefined {
  if (value instanceof GoObject) {
    return Object.entries(value.fields).map(([name, field]) => [name.toLowerCase(), field] as const);
  }
  return isMap(value) ? [...value.entries].toSorted(([a], [b]) => compareYamlKeys(a, b)) : undefined;
}

const isMap = (value: GoValue): value is GoMap => typeof value === 'object' && value !== null && 'entries' in value;

function scalarText(value: Exclude<GoValue, string>): string {
  if (value === undefined || value === null) return 'null';
  if (value instanceof GoList) return '[]';
  const integer = integerOf(value);
  if (integer !== undefined) return `${integer}`;
  if (typeof value === 'object') return '{}';
  if (typeof value !== 'number') return `${value}`;
  if (Number.isNaN(value)) return '.nan';
  return Number.isFinite(value) ? formatFloat(value) : `${value < 0 ? '-' : ''}.inf`;
}

/** Natural order of YAML keys: `a2` before `a10`, letters after digits. */
function compareYamlKeys(a: GoKey, b: GoKey): number {
  if (typeof a === 'string' && typeof b === 'string') return compareTexts(a, b);
  if (typeof a === 'string' || typeof b === 'string') return typeof a === 'string' ? 1 : -1;
  if (a === null || b === null) return Number(b === null) - Number(a === null);
  const difference = Number(a) - Number(b);
  return difference === 0 ? KINDS.indexOf(typeof a) - KINDS.indexOf(typeof b) : difference;
}
const isDigit = (char: string | undefined): boolean => char !== undefined && char >= '0' && char <= '9';

function compareTexts(a: string, b: string): number {
  const at = firstDifference(a, b);
  if (at === a.length || at === b.length) return a.length - b.length;
  const [left, right] = [String.fromCodePoint(a.codePointAt(at) ?? 0), String.fromCodePoint(b.codePointAt(at) ?? 0)];
  const [isLeftLetter, isRightLetter] = [LETTER.test(left), LETTER.test(right)];
  if (isLeftLetter !== isRightLetter) return isLeftLetter ? 1 : -1;
  if (!isLeftLetter) {
    const order = compareNumbers(a, b, at);
    if (order !== 0) return order;
  }
  return (left.codePointAt(0) ?? 0) - (right.codePointAt(0) ?? 0);
}

function firstDifference(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a[at] === b[at]) at += 1;
  // Do not split a surrogate pair.
  return at > 0 && (a.codePointAt(at - 1) ?? 0) > 0xffff ? at - 1 : at;
}

/** Compares the numbers around the position where two strings differ. */
function compareNumbers(a: string, b: string, at: number): number {
  let start = at;
  while (isDigit(a[start - 1])) start -= 1;
  // Zeros only count after another digit.
  const isInside = /[1-9]/.test(a.slice(start, at));
  const digits = (text: string): string => /^\d*/.exec(text.slice(at))?.[0] ?? '';
  const [left, right] = [digits(a), digits(b)];
  const [x, y] = isInside ? [left, right] : [left.replace(/^0+/, ''), right.replace(/^0+/, '')];
  if (x !== y) return x.length === y.length ? (x < y ? -1 : 1) : x.length - y.length;
  return left.length - right.length;
}

/**
 * Writes a string on one line: plain if possible, else in single quotes, else in double quotes with escapes.
 * @param isAmbiguous - whether the plain text would be a number, a date or the like, which needs double quotes
 */
function yamlLine(text: string, isAmbiguous: boolean): string {
  if (hasRawBytes(text)) return `!!binary ${bytesFromText(text).toString('base64')}`;
  if (isAmbiguous || text.includes('\n') || needsYamlEscapes(text)) return quoteYaml(text);
  return INDICATOR.test(text) ? `'${text.replaceAll("'", "''")}'` : text;
}

function binaryText(text: string, indent: string): string {
  const lines =
    bytesFromText(text)
      .toString('base64')
      .match(/.{1,70}/g) ?? [];
  return lines.length === 1
    ? yamlLine(text, false)
    : `!!binary |\n${lines.map((line) => `${indent}${line}\n`).join('')}`;
}

/** Folds a string that {@link yamlLine} has written. @param column - where it begins */
function foldYamlLine(line: string, column: number, indent: number): string {
  if (column + line.length <= WIDTH) return line;
  const quote = /^["']/.exec(line)?.[0];
  const parts: string[] = [];
  let end = 0;
  let width = column;
  for (const { 0: blanks, index } of line.matchAll(/ +/g)) {
    const word = line.slice(end, index);
    end = index + blanks.length;
    width += Array.from(word).length;
    const isAtEnd = quote !== undefined && (index === 1 || index === line.length - 2);
    // Only double quotes preserve leading spaces.
    if (width > WIDTH && !isAtEnd && (blanks.length === 1 || quote === '"')) {
      const kept = blanks.length === 1 ? '' : `\\${blanks.slice(1)}`;
      parts.push(word, '\n', ' '.repeat(indent), kept);
      width = indent + kept.length;
    } else {
      parts.push(word, blanks);
      width += blanks.length;
    }
  }
  return parts.join('') + line.slice(end);
}
