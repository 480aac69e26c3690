import { isError, readMember, TOO_LARGE, UNREADABLE, ValueWalk } from '@steppe/values/log-values/internal';
import { errorMessage, goQuote } from '@steppe/values';
import { RenderedValue } from './rendered-value.js';
import { encodeJsonValue, isPlain, nonFiniteText, representative } from './json-value.js';

/** Deeper lists are printed as JSON, because each level of quotes doubles the backslashes. */
const MAX_LIST_DEPTH = 6;
// `-` to `~`. All other characters, including space, comma and plus, need quotes.
const BARE = /^[\x2d-\x7e]+$/;
const WORD = /^[\w.-]+$/;
const PRINTABLE = /^[\p{L}\p{M}\p{N}\p{P}\p{S} ]$/u;
const CONTROL = /(?![\n\t]|\r\n)[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;
const PLAIN = /^[\x20-\x7e]*$/;

const NAMED: Readonly<Record<string, string>> = {
  '\u0007': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
};

/** Formats one field of a text line, including its leading space, or line feed for a multi-line value. */
export function textField(name: string, value: unknown): string {
  // A key with spaces could pass for the end of the message, or for further fields.
  const key = WORD.test(name) ? name : /[ "=]/.test(name) ? goQuote(name) : escapeText(name);
  // Only lists have their own text form; bytes are printed as a list of numbers.
  if (isList(value)) return ` ${key}=${escapeLines(textValue(value))}`;
  const text = textValue(value);
  if (BARE.test(text)) return ` ${key}=${text}`;
  if (text.includes('\n')) return `\n  ${key}=\n${textBlock(text)}  `;
  return ` ${key}="${escapeText(text).replaceAll('"', '\\"')}"`;
}

/** Whether the text of a value is a list, which is never quoted as a whole. */
function isList(value: unknown): boolean {
  try {
    return Array.isArray(value) || value instanceof Uint8Array || (value instanceof RenderedValue && value.isList);
  } catch {
    // A proxy may refuse to say what it is.
    return false;
  }
}

/** A value in the form that prints the same lines, and can neither change nor keep an object alive. */
export function renderValue(value: unknown): string | number | boolean | null | RenderedValue {
  if (typeof value === 'string' || typeof value === 'boolean' || (typeof value === 'number' && Number.isFinite(value)))
    return value;
  return value === undefined || value === null
    ? null
    : new RenderedValue(textValue(value), isList(value), encodeJsonValue(value));
}

/** The text of a value before quoting. Never throws. */
export function textValue(value: unknown, walk?: ValueWalk): string {
  switch (typeof value) {
    case 'string':
      return value;
    case 'number':
      return textNumber(value);
    case 'bigint':
    case 'boolean':
      return `${value}`;
    case 'undefined':
      return '<nil>';
    case 'object':
      return value === null ? '<nil>' : textObject(value, walk);
    default:
      return `<${typeof value}>`;
  }
}

function textObject(value: object, outer: ValueWalk | undefined): string {
  try {
    if (isPlain(value)) return jsonText(value, outer);
    if (value instanceof RenderedValue) return value.text;
    if (isError(value)) return errorMessage(value);
    const walk = outer ?? new ValueWalk();
    const hasItems = isList(value) && walk.depth < MAX_LIST_DEPTH;
    const shown = hasItems ? undefined : representative(value);
    if (shown === value) return jsonText(value, outer);
    const refusal = walk.enter(value);
    if (refusal !== undefined) return refusal;
    try {
      const text = hasItems ? textArray(value as ArrayLike<unknown>, walk) : textValue(shown, walk);
      return walk.isTooLarge ? TOO_LARGE : text;
    } finally {
      walk.leave();
    }
  } catch {
    return UNREADABLE;
  }
}

function jsonText(value: object, walk: ValueWalk | undefined): string {
  const json = encodeJsonValue(value, walk);
  // Only a placeholder is a string here.
  return json.startsWith('"') ? json.slice(1, -1) : json;
}

/** `["a", "b c", 1]`: strings are quoted as in Go, other values only if whitespace would break the list. */
function textArray(items: ArrayLike<unknown>, walk: ValueWalk): string {
  const { length } = items;
  const texts: string[] = [];
  walk.count(length);
  for (let n = 0; n < length && !walk.isTooLarge; n += 1) {
    const item = readMember(items, n);
    const text = textValue(item, walk);
    if (walk.count(0, text.length))
      texts.push(typeof item === 'string' || /[ \t\r\n]/.test(text) ? goQuote(text) : text);
  }
  return `[${texts.join(', ')}]`;
}

/** Uses the fewest digits, with an exponent for fractions below 1e-4 or from 1e6. Whole numbers are printed as integers. */
function textNumber(value: number): string {
  if (Number.isSafeInteger(value)) return `${value}`;
  if (Number.isInteger(value)) return `${BigInt(value)}`;
  if (!Number.isFinite(value)) return nonFiniteText(value);
  const size = Math.abs(value);
  if (size >= 1e-4 && size < 1e6) return `${value}`;
  const [digits = '', exponent = '0'] = value.toExponential().split('e');
  const power = Number(exponent);
  return `${digits}e${power < 0 ? '-' : '+'}${`${Math.abs(power)}`.padStart(2, '0')}`;
}

/** Prefixes every line of a value with a bar; a final line feed does not start another line. */
function textBlock(text: string): string {
  const lines = text.split('\n');
  if (lines.at(-1) === '') lines.pop();
  return lines.map((line) => `  | ${escapeText(line)}\n`).join('');
}

/** Escapes unprintable characters. Nomad: quotes and backslashes stay as they are, even inside quotes. */
function escapeText(text: string): string {
  if (PLAIN.test(text)) return text;
  let out = '';
  for (const char of text) out += NAMED[char] ?? (PRINTABLE.test(char) ? char : escapeChar(char));
  return out;
}

/** Escapes the characters that a terminal would interpret, and indents further lines so that none passes for a record. */
export const escapeLines = (text: string): string =>
  PLAIN.test(text)
    ? text
    : text.replace(CONTROL, (char) => NAMED[char] ?? escapeChar(char)).replace(/\n(?![ \t\r\n]|$)/g, '\n  ');

function escapeChar(char: string): string {
  const point = char.codePointAt(0) ?? 0;
  if (point < 0x20) return `\\x${point.toString(16).padStart(2, '0')}`;
  if (point > 0xffff) return `\\U${point.toString(16).padStart(8, '0')}`;
  // Half of a surrogate pair has no UTF-8 form.
  return point >= 0xd800 && point <= 0xdfff ? '\ufffd' : `\\u${point.toString(16).padStart(4, '0')}`;
}
