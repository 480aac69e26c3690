import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import {
  add,
  compare,
  divide,
  floor,
  fromDouble,
  fromInteger,
  multiply,
  negate,
  parseNumber,
  remainder,
  subtract,
  toDouble,
  toInteger,
  type BigFloat,
} from './big-float.js';
import { formatNumber } from './format-number.js';

const read = (text: string): BigFloat => parseNumber(text) as BigFloat;
const divided = (a: BigFloat, b: BigFloat): BigFloat => divide(a, b) as BigFloat;
const finite = fc.double({ noNaN: true, noDefaultInfinity: true }).map((value) => value + 0);
const integer = fc.oneof(
  fc.bigInt({ min: -(2n ** 500n), max: 2n ** 500n }),
  fc.integer().map(BigInt),
  fc.maxSafeInteger().map(BigInt),
);
const ofText = (value: bigint): BigFloat => fromInteger(value, 512);
const decimal = fc
  .tuple(fc.bigInt({ min: -(10n ** 60n), max: 10n ** 60n }), fc.integer({ min: -300, max: 300 }))
  .map(([digits, exponent]) => read(`${digits}e${exponent}`));

test('keeps every double exact, and prints the same digits as JavaScript', () => {
  fc.assert(
    fc.property(finite, (value) => {
      const number = fromDouble(value);
      expect(toDouble(number)).toBe(value);
      expect(Number(formatNumber(number))).toBe(value);
      // Subnormal doubles have fewer bits.
      if (Math.abs(value) < 2 ** -1022) return;
      const digits = (text: string): string =>
        text
          .replace(/e.*/, '')
          .replace(/\D/g, '')
          .replace(/^0+|0+$/g, '');
      expect(digits(formatNumber(number))).toBe(digits(String(value)));
    }),
    { numRuns: 2_000 },
  );
});

test('parses text to the nearest double', () => {
  fc.assert(
    fc.property(fc.bigInt(), fc.integer({ min: -340, max: 320 }), (digits, exponent) => {
      const text = `${digits}e${exponent}`;
      expect(toDouble(read(text))).toBe(Number(text) + 0);
    }),
    { numRuns: 1_000 },
  );
});

test('computes with integers like BigInt', () => {
  fc.assert(
    fc.property(integer, integer, (a, b) => {
      const [x, y] = [ofText(a), ofText(b)];
      expect(toInteger(add(x, y))).toBe(a + b);
      expect(toInteger(subtract(x, y))).toBe(a - b);
      expect(Math.sign(compare(x, y))).toBe(a < b ? -1 : a > b ? 1 : 0);
      expect(formatNumber(x)).toBe(a.toString());
      if (b !== 0n) expect(toInteger(remainder(x, y) as BigFloat)).toBe(a % b);
      if (Math.abs(Number(a * b)) < 2 ** 512) expect(toInteger(multiply(x, y))).toBe(a * b);
    }),
    { numRuns: 2_000 },
  );
});

test('divides with an error of less than the last bit', () => {
  fc.assert(
    fc.property(decimal, decimal, (a, b) => {
      if (toDouble(b) === 0) return;
      const back = multiply(divided(a, b), b);
      const error = subtract(back, a);
      const bound = multiply(a, read('1e-153'));
      expect(compare(multiply(error, error), multiply(bound, bound))).toBeLessThanOrEqual(0);
    }),
  );
});

test('parses a printed number to the same number', () => {
  fc.assert(
    fc.property(decimal, decimal, (a, b) => {
      for (const value of [a, add(a, b), multiply(a, b), toDouble(b) === 0 ? a : divided(a, b)]) {
        expect(read(formatNumber(value))).toEqual(value);
        expect(read(formatNumber(negate(value)))).toEqual(negate(value));
      }
    }),
  );
});

test('rounds down to the largest integer that is not greater', () => {
  fc.assert(
    fc.property(decimal, (value) => {
      const below = floor(value);
      expect(toInteger(below)).toBeDefined();
      expect(compare(below, value)).toBeLessThanOrEqual(0);
      expect(compare(add(below, fromInteger(1)), value)).toBeGreaterThanOrEqual(0);
    }),
  );
});
