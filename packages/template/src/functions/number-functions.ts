import { goQuote, parseGoBool } from '@steppe/values';
import { goFunction, goVariadic, type GoFunctions } from '../values/go-function.js';
import { GoInteger, GoList, integerOf, typeName, type GoFunction, type GoValue } from '../values/go-value.js';
import { parseGoFloat } from '../values/parse-float.js';
import { goPrintf } from '../values/printf.js';
import { checkCount } from '../values/string-builder.js';

const MAX_INT64 = (1n << 63n) - 1n;
const MAX_UINT64 = (1n << 64n) - 1n;

const int64 = (value: bigint): GoInteger => new GoInteger('int64', BigInt.asIntN(64, value));

const problem = (name: string, text: string, reason = 'invalid syntax'): Error =>
  new Error(`parse${name}: strconv.Parse${name}: parsing ${goQuote(text)}: ${reason}`);

/** Parses decimal digits; an empty string is 0. @throws an `Error` with Go's message */
function parseInteger(name: 'Int' | 'Uint', text: string): bigint {
  if (text === '') return 0n;
  if (!(name === 'Int' ? /^[-+]?\d+$/ : /^\d+$/).test(text)) throw problem(name, text);
  const digits = text.replace(/^\+/, '');
  // Longer numbers overflow, and would be slow to parse.
  const value = digits.replace(/^(-?)0+(?=\d)/, '$1').length > 20 ? undefined : BigInt(digits);
  const limits = name === 'Int' ? [-MAX_INT64 - 1n, MAX_INT64] : [0n, MAX_UINT64];
  if (value === undefined || value < (limits[0] ?? 0n) || value > (limits[1] ?? 0n)) {
    throw problem(name, text, 'value out of range');
  }
  return value;
}

function parseFloating(text: string): number {
  const value = text === '' ? 0 : parseGoFloat(text);
  if (value === undefined) throw problem('Float', text);
  if (!Number.isFinite(value) && /\d/.test(text)) throw problem('Float', text, 'value out of range');
  return value;
}

interface Operation {
  readonly integers: (a: bigint, b: bigint) => bigint;
  /** `undefined` if the operation has no meaning for floats. */
  readonly floats: ((a: number, b: number) => number) | undefined;
}

/**
 * Applies an operation to two numbers of any type. The right operand comes first, so that the left one can be piped.
 */
const arithmetic = (name: string, { integers, floats }: Operation): GoFunction =>
  goFunction(['interface {}', 'interface {}'], (b, a) => {
    for (const value of [a, b]) {
      const isKnown = integerOf(value) !== undefined || (typeof value === 'number' && floats !== undefined);
      if (!isKnown) throw unknownType(name, value);
    }
    const [left, right] = [integerOf(a), integerOf(b)];
    if (left === undefined || right === undefined) {
      return floats?.(Number(left ?? a), Number(right ?? b));
    }
    const isUnsigned = [a, b].every((value) => value instanceof GoInteger && value.type === 'uint64');
    const result = integers(left, right);
    return isUnsigned ? new GoInteger('uint64', BigInt.asUintN(64, result)) : int64(result);
  });

const unknownType = (name: string, value: GoValue): Error =>
  new Error(`${name}: unknown type for ${goPrintf('%q', [value])} (${typeName(value)})`);

/** Returns one of two numbers, with its own type. */
const choice = (name: string, isFirst: (a: number | bigint, b: number | bigint) => boolean): GoFunction =>
  goFunction(['interface {}', 'interface {}'], (b, a) => {
    const [left, right] = [a, b].map((value) => {
      const number = integerOf(value) ?? value;
      if (typeof number === 'number' || typeof number === 'bigint') return { value, number };
      throw unknownType(name, value);
    });
    const chosen = left !== undefined && right !== undefined && isFirst(left.number, right.number) ? left : right;
    return typeof chosen?.value === 'bigint' ? int64(chosen.value) : chosen?.value;
  });

function divisor(value: bigint): bigint {
  if (value === 0n) throw new Error('runtime error: integer divide by zero');
  return value;
}

/** Functions for parsing numbers and for arithmetic. */
export const NUMBER_FUNCTIONS: GoFunctions = {
  parseInt: goFunction(['string'], (text) => int64(parseInteger('Int', text))),
  parseUint: goFunction(['string'], (text) => new GoInteger('uint64', parseInteger('Uint', text))),
  parseFloat: goFunction(['string'], parseFloating),
  parseBool: goFunction(['string'], (text) => {
    const value = text === '' ? false : parseGoBool(text);
    if (value === undefined) throw problem('Bool', text);
    return value;
  }),
  add: arithmetic('add', { integers: (a, b) => a + b, floats: (a, b) => a + b }),
  subtract: arithmetic('subtract', { integers: (a, b) => a - b, floats: (a, b) => a - b }),
  multiply: arithmetic('multiply', { integers: (a, b) => a * b, floats: (a, b) => a * b }),
  divide: arithmetic('divide', { integers: (a, b) => a / divisor(b), floats: (a, b) => a / b }),
  modulo: arithmetic('modulo', { integers: (a, b) => a % divisor(b), floats: undefined }),
  minimum: choice('minimum', (a, b) => a < b),
  maximum: choice('maximum', (a, b) => a > b),
  loop: goVariadic([], 'interface {}', (...limits) => {
    if (limits.length < 1 || limits.length > 2) {
      throw new Error(`loop: wrong number of arguments, expected 1 or 2, but got ${limits.length}`);
    }
    const [first = 0n, second] = limits.map(limitOf);
    const [from, to] = second === undefined ? [0n, first] : [first, second];
    const count = to > from ? to - from : 0n;
    checkCount(count);
    return new GoList(
      'int64',
      Array.from({ length: Number(count) }, (_, n) => int64(from + BigInt(n))),
    );
  }),
};

function limitOf(value: GoValue): bigint {
  if (typeof value === 'string') return parseInteger('Int', value);
  const limit = integerOf(value);
  if (limit === undefined) throw new Error(`loop: bad argument type: ${typeName(value)}`);
  return limit;
}
