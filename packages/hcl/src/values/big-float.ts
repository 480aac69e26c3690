import { BudgetError } from '../evaluation/budget.js';

/**
 * A binary floating-point number with a given precision, rounded half to even. Doubles do not suffice, because integers
 * beyond 2^53 must stay exact in strings. There are no infinities and no negative zero. Every value has a canonical
 * form, and small integers, which most numbers are, need no `bigint`.
 */
export type BigFloat = SmallInteger | WideNumber;

interface Precise {
  /**
   * Precision in bits: 512 for literals and numbers parsed from strings, 64 for counts returned by functions, 53 for
   * doubles.
   */
  readonly precision: number;
}
/** An integer that a double can represent exactly. */
interface SmallInteger extends Precise {
  readonly small: number;
}
/** Any other number: `mantissa × 2^exponent` with an odd mantissa. */
interface WideNumber extends Precise {
  readonly small?: undefined;
  readonly mantissa: bigint;
  readonly exponent: number;
}

/** Precision of literals and numbers parsed from strings, in bits. */
const TEXT_PRECISION = 512;
/** Precision of counts returned by functions, in bits. */
const COUNT_PRECISION = 64;
const DOUBLE_PRECISION = 53;
/** Maximum absolute decimal exponent of literals and strings. */
const MAX_DECIMAL_EXPONENT = 4096;
/**
 * Maximum distance between the most significant bit and the binary point, which limits numbers to about 10 000 digits.
 */
const MAX_BINARY_EXPONENT = 32_768;
const NUMBER_TEXT = /^([+-]?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d+))?$/;

const small = (value: number, precision: number): SmallInteger => ({ small: value + 0, precision });

/**
 * Parses a decimal number with an optional sign, fraction and exponent.
 * @returns `undefined` for any other string
 * @throws {@link BudgetError} for numbers that are too large, too small or too long
 */
export function parseNumber(text: string): BigFloat | undefined {
  if (text.length <= 15 && /^\d+$/.test(text)) return small(Number(text), TEXT_PRECISION);
  const match = NUMBER_TEXT.exec(text);
  if (match === null) return undefined;
  const [, sign, whole = '', fraction = '', exponentText = '0'] = match;
  const digits = whole + fraction;
  if (digits === '') return undefined;
  const exponent = Number(exponentText);
  if (Math.abs(exponent) > MAX_DECIMAL_EXPONENT || digits.length > 2 * MAX_DECIMAL_EXPONENT) throw outOfRange();
  const magnitude = BigInt(digits);
  const mantissa = sign === '-' ? -magnitude : magnitude;
  const scale = exponent - fraction.length;
  if (scale >= 0) return round(mantissa * 10n ** BigInt(scale), 0, TEXT_PRECISION);
  return quotient(mantissa, 10n ** BigInt(-scale), 0, TEXT_PRECISION);
}

export function fromInteger(value: bigint | number, precision: number = COUNT_PRECISION): BigFloat {
  return typeof value === 'number' && Number.isSafeInteger(value)
    ? small(value, precision)
    : round(BigInt(value), 0, precision);
}

/** @param value - a finite number */
export function fromDouble(value: number): BigFloat {
  if (Number.isSafeInteger(value)) return small(value, DOUBLE_PRECISION);
  let mantissa = value;
  let exponent = 0;
  for (; !Number.isInteger(mantissa); exponent -= 1) mantissa *= 2;
  return round(BigInt(mantissa), exponent, DOUBLE_PRECISION);
}

/** The nearest double; infinite if the value is out of range. */
export function toDouble(value: BigFloat): number {
  if (value.small !== undefined) return value.small;
  const { mantissa, exponent } = value;
  const top = bitLength(mantissa) + exponent;
  if (exponent >= 0) return top > 1024 ? (mantissa < 0n ? -Infinity : Infinity) : Number(mantissa << BigInt(exponent));
  // Subnormal doubles have fewer bits. Counting in units of the smallest one avoids double rounding.
  if (top < -1021 && exponent < -1074) return Number(shiftRounded(mantissa, -1074 - exponent)) * Number.MIN_VALUE;
  const half = Math.trunc(exponent / 2);
  return Number(mantissa) * 2 ** half * 2 ** (exponent - half);
}

export const isWhole = (value: BigFloat): boolean => value.small !== undefined || value.exponent >= 0;

/** The value as an integer; `undefined` if it has a fraction. */
export function toInteger(value: BigFloat): bigint | undefined {
  if (value.small !== undefined) return BigInt(value.small);
  return value.exponent >= 0 ? value.mantissa << BigInt(value.exponent) : undefined;
}

/** The largest integer that is not greater than the value. */
export function floor(value: BigFloat): BigFloat {
  return isWhole(value) ? value : round(mantissaOf(value) >> BigInt(-exponentOf(value)), 0, value.precision);
}

export function negate(value: BigFloat): BigFloat {
  return value.small === undefined ? { ...value, mantissa: -value.mantissa } : small(-value.small, value.precision);
}

/** -1, 0 or 1. */
export const signOf = (value: BigFloat): number =>
  value.small === undefined ? (value.mantissa < 0n ? -1 : 1) : Math.sign(value.small);

export function add(a: BigFloat, b: BigFloat): BigFloat {
  const precision = Math.max(a.precision, b.precision);
  if (a.small !== undefined && b.small !== undefined) {
    const sum = a.small + b.small;
    if (Number.isSafeInteger(sum)) return small(sum, precision);
  }
  const distance = topOf(a) - topOf(b);
  if (Math.abs(distance) > 2 * precision) return { ...(distance > 0 ? a : b), precision };
  const { left, right, exponent } = aligned(a, b);
  return round(left + right, exponent, precision);
}

export const subtract = (a: BigFloat, b: BigFloat): BigFloat => add(a, negate(b));

export function multiply(a: BigFloat, b: BigFloat): BigFloat {
  const precision = Math.max(a.precision, b.precision);
  if (a.small !== undefined && b.small !== undefined) {
    const product = a.small * b.small;
    if (Number.isSafeInteger(product)) return small(product, precision);
  }
  return round(mantissaOf(a) * mantissaOf(b), exponentOf(a) + exponentOf(b), precision);
}

/** @returns `undefined` when dividing by zero */
export function divide(a: BigFloat, b: BigFloat): BigFloat | undefined {
  if (b.small === 0) return undefined;
  const precision = Math.max(a.precision, b.precision);
  if (a.small !== undefined && b.small !== undefined && a.small % b.small === 0) {
    return small(a.small / b.small, precision);
  }
  return quotient(mantissaOf(a), mantissaOf(b), exponentOf(a) - exponentOf(b), precision);
}

/** Remainder of a division, with the sign of `a`. @returns `undefined` when dividing by zero */
export function remainder(a: BigFloat, b: BigFloat): BigFloat | undefined {
  if (b.small === 0) return undefined;
  const precision = Math.max(a.precision, b.precision);
  if (a.small !== undefined && b.small !== undefined) return small(a.small % b.small, precision);
  const { left, right, exponent } = aligned(a, b);
  return round(left % right, exponent, precision);
}

/** Negative if `a < b`, 0 if they are equal, regardless of their precision. */
export function compare(a: BigFloat, b: BigFloat): number {
  if (a.small !== undefined && b.small !== undefined) return a.small - b.small;
  const sign = signOf(a);
  if (sign !== signOf(b)) return sign - signOf(b);
  const distance = topOf(a) - topOf(b);
  if (distance !== 0) return sign * distance;
  const { left, right } = aligned(a, b);
  return left < right ? -1 : left > right ? 1 : 0;
}

const mantissaOf = (value: BigFloat): bigint => (value.small === undefined ? value.mantissa : BigInt(value.small));
const exponentOf = (value: BigFloat): number => (value.small === undefined ? value.exponent : 0);
/** Position of the most significant bit: the value is less than 2^top. */
const topOf = (value: BigFloat): number =>
  value.small === 0 ? -Infinity : bitLength(mantissaOf(value)) + exponentOf(value);

/** Scales both mantissas to the same power of two. */
function aligned(a: BigFloat, b: BigFloat): { left: bigint; right: bigint; exponent: number } {
  const exponent = Math.min(exponentOf(a), exponentOf(b));
  return {
    left: mantissaOf(a) << BigInt(exponentOf(a) - exponent),
    right: mantissaOf(b) << BigInt(exponentOf(b) - exponent),
    exponent,
  };
}

/** `numerator / denominator × 2^exponent`, rounded once. */
function quotient(numerator: bigint, denominator: bigint, exponent: number, precision: number): BigFloat {
  // Two bits more than the precision suffice for correct rounding. The last one is the sticky bit.
  const shift = Math.max(0, precision + 2 + bitLength(denominator) - bitLength(numerator));
  const scaled = numerator << BigInt(shift);
  const result = scaled / denominator;
  if (result * denominator === scaled) return round(result, exponent - shift, precision);
  const rest = numerator < 0n === denominator < 0n ? 1n : -1n;
  return round((result << 1n) + rest, exponent - shift - 1, precision);
}

/** Converts `mantissa × 2^exponent` to canonical form. */
function round(mantissa: bigint, exponent: number, precision: number): BigFloat {
  if (mantissa === 0n) return small(0, precision);
  const surplus = bitLength(mantissa) - precision;
  const rounded = surplus > 0 ? shiftRounded(mantissa, surplus) : mantissa;
  const zeros = bitLength(rounded & -rounded) - 1;
  const odd = rounded >> BigInt(zeros);
  const oddExponent = exponent + Math.max(surplus, 0) + zeros;
  const top = bitLength(odd) + oddExponent;
  if (Math.abs(top) > MAX_BINARY_EXPONENT) throw outOfRange();
  if (oddExponent >= 0 && top <= DOUBLE_PRECISION) return small(Number(odd) * 2 ** oddExponent, precision);
  return { mantissa: odd, exponent: oddExponent, precision };
}

/** `value / 2^bits`, rounded half to even. */
function shiftRounded(value: bigint, bits: number): bigint {
  const shift = BigInt(bits);
  const below = value >> shift;
  const rest = value - (below << shift);
  const half = 1n << (shift - 1n);
  return rest > half || (rest === half && (below & 1n) === 1n) ? below + 1n : below;
}

const DOUBLE = new DataView(new ArrayBuffer(8));

/** Number of bits of the absolute value. */
export function bitLength(value: bigint): number {
  const magnitude = value < 0n ? -value : value;
  const double = Number(magnitude);
  if (double === Infinity) return 1000 + bitLength(magnitude >> 1000n);
  // The exponent of a double gives the most significant bit, unless rounding has increased it.
  DOUBLE.setFloat64(0, double);
  const bits = Math.max(0, (DOUBLE.getUint16(0) >> 4) - 1022);
  return bits > DOUBLE_PRECISION && magnitude >> BigInt(bits - 1) === 0n ? bits - 1 : bits;
}

const outOfRange = (): BudgetError =>
  new BudgetError(`A number would have an exponent beyond ${MAX_DECIMAL_EXPONENT} or too many digits.`);
