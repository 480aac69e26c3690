import { parseGoInt } from '@steppe/values';
import { printValue } from '../../values/format-value.js';
import { basedInteger, isInt64 } from '../../values/based-integer.js';
import { parseGoFloat } from '../../values/parse-float.js';
import { GoInteger, GoList, integerOf, type GoValue } from '../../values/go-value.js';
import { JsonNumber } from '../../values/json-number.js';

const MIN_INT64 = -(2n ** 63n);

export const int64 = (value: bigint): GoInteger => new GoInteger('int64', BigInt.asIntN(64, value));

/** Converts anything to an integer; non-numeric values become 0. */
export function integerFrom(given: GoValue): bigint {
  const value = given instanceof JsonNumber ? given.text : given;
  const integer = integerOf(value);
  if (integer !== undefined) return BigInt.asIntN(64, integer);
  if (typeof value === 'number') return Math.abs(value) < 2 ** 63 ? BigInt(Math.trunc(value)) : MIN_INT64;
  if (typeof value === 'boolean') return value ? 1n : 0n;
  if (typeof value !== 'string') return 0n;
  const [, whole] = /^([-+]?\d*)\.\d*$/.exec(value) ?? [];
  const parsed = basedInteger(whole === undefined ? value : whole.replace(/^([-+]?)$/, '$10')) ?? 0n;
  return isInt64(parsed) ? parsed : 0n;
}

/** Parses decimal digits to the nearest `int64`; other strings become 0. */
export function decimalInteger(text: string): bigint {
  if (!/^[-+]?\d+$/.test(text)) return 0n;
  return parseGoInt(text.replace(/^([-+]?)0+(?=\d)/, '$1')) ?? (text.startsWith('-') ? MIN_INT64 : -MIN_INT64 - 1n);
}

/** Converts anything to a float; non-numeric values become 0. */
export function floatFrom(given: GoValue): number {
  const value = given instanceof JsonNumber ? given.text : given;
  const integer = integerOf(value);
  if (integer !== undefined) return Number(integer);
  if (typeof value === 'number') return value;
  if (typeof value === 'boolean') return value ? 1 : 0;
  if (typeof value !== 'string') return 0;
  const parsed = parseGoFloat(value) ?? 0;
  // Digits that overflow are an error, unlike `inf`.
  return Number.isFinite(parsed) || !/\d/.test(value) ? parsed : 0;
}

/** Converts anything to a string. */
export const textFrom = (value: GoValue): string => (typeof value === 'string' ? value : printValue(value));

/** Converts anything to strings: the non-nil elements of a list, or a single value. */
export function textsFrom(value: GoValue): readonly string[] {
  if (value === null || value === undefined) return [];
  if (!(value instanceof GoList)) return [textFrom(value)];
  return value.items.filter((item) => item !== null && item !== undefined).map(textFrom);
}

/** An index or a count. @throws an `Error` if it is out of range */
export function indexFrom(value: bigint): number {
  const index = Number(value);
  if (!Number.isSafeInteger(index)) throw new Error(`${value} is out of range`);
  return index;
}
