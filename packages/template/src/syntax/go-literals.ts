import { bytesFromText, textFromBytes } from '../values/bytes.js';

const NAMED: Readonly<Record<string, string>> = {
  a: '\u0007',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '\\': '\\',
};
const ESCAPE = /\\(?:x([\da-fA-F]{2})|u([\da-fA-F]{4})|U([\da-fA-F]{8})|([0-3][0-7]{2})|([\s\S]))/y;

/**
 * Reads the inside of a quoted Go literal. @param quote - the character that ends it, which may be escaped
 * @returns `undefined` for an invalid escape
 */
export function unquoteGo(inside: string, quote: '"' | "'"): string | undefined {
  if (!inside.includes('\\')) return inside;
  const parts: Buffer[] = [];
  for (let at = 0; at < inside.length; ) {
    const next = inside.indexOf('\\', at);
    parts.push(bytesFromText(inside.slice(at, next === -1 ? undefined : next)));
    if (next === -1) break;
    ESCAPE.lastIndex = next;
    const match = ESCAPE.exec(inside);
    const bytes = match === null ? undefined : escaped(match, quote);
    if (match === null || bytes === undefined) return undefined;
    parts.push(bytes);
    at = next + match[0].length;
  }
  const all = Buffer.concat(parts);
  // In a character constant, a byte is a code point. In a string, several bytes may form one character.
  return quote === "'" && all.length === 1 ? all.toString('latin1') : textFromBytes(all);
}

function escaped([, byte, short, long, octal, other = '']: RegExpExecArray, quote: string): Buffer | undefined {
  if (byte !== undefined) return Buffer.from([Number.parseInt(byte, 16)]);
  if (octal !== undefined) return Buffer.from([Number.parseInt(octal, 8)]);
  const point = short ?? long;
  if (point === undefined) {
    const character = other === quote ? quote : NAMED[other];
    return character === undefined ? undefined : Buffer.from(character);
  }
  const value = Number.parseInt(point, 16);
  const isValid = value <= 0x10ffff && !(value >= 0xd800 && value <= 0xdfff);
  return isValid ? Buffer.from(String.fromCodePoint(value)) : undefined;
}

/** A number in a template, as an integer, as a float, or as both if it fits. */
export interface NumberLiteral {
  readonly integer: bigint | undefined;
  readonly float: number | undefined;
}

const MAX_INT = 2n ** 63n - 1n;
const INTEGER = /^([+-]?)(0[xX][\da-fA-F_]+|0[bB][01_]+|0[oO]?[0-7_]+|[1-9][\d_]*|0)$/;

/** @throws an `Error` that says what is wrong */
export function parseNumber(text: string): NumberLiteral {
  const match = INTEGER.exec(text);
  if (match !== null && !/__|_$/.test(text)) {
    const [, sign, digits = ''] = match;
    const plain = digits.replaceAll('_', '').replace(/^0(?=[0-7])/, '0o');
    // `BigInt` takes more than linear time for many digits.
    if (Number(plain) > 2 ** 63) throw new Error(`integer overflow: "${text}"`);
    const value = sign === '-' ? -BigInt(plain) : BigInt(plain);
    if (value > MAX_INT || value < -MAX_INT - 1n) throw new Error(`integer overflow: "${text}"`);
    return { integer: value, float: Number(value) };
  }
  const digits = text.replace(/(?<=\d)_(?=\d)/g, '');
  if (!/^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/.test(digits))
    throw new Error(`illegal number syntax: "${text}"`);
  const float = Number(digits);
  if (!Number.isFinite(float)) throw new Error(`illegal number syntax: "${text}"`);
  return { float, integer: Number.isInteger(float) && Math.abs(float) < 2 ** 63 ? BigInt(float) : undefined };
}
