import { goFunction, goVariadic, type GoFunctions } from '../../values/go-function.js';
import { GoList, type GoFunction, type GoValue } from '../../values/go-value.js';
import { checkCount } from '../../values/string-builder.js';
import { decimalInteger, floatFrom, int64, integerFrom, textFrom } from './casts.js';

/** A decimal number: `digits` times ten to the power of `-places`. */
interface Decimal {
  readonly digits: bigint;
  readonly places: number;
}

/** Decimal places of a quotient. */
const PRECISION = 16;

/** Uses at least the given number of places. */
const withPlaces = ({ digits, places }: Decimal, least: number): Decimal =>
  places >= least ? { digits, places } : { digits: digits * 10n ** BigInt(least - places), places: least };

type DecimalOperation = 'add' | 'subtract' | 'multiply' | 'divide';

/** Combines any number of integers, at least one. */
const fold = (work: (a: bigint, b: bigint) => bigint): GoFunction =>
  goVariadic(['interface {}'], 'interface {}', (first, ...rest) =>
    int64(rest.map(integerFrom).reduce((a, b) => BigInt.asIntN(64, work(a, b)), integerFrom(first))),
  );

const pair = (work: (a: bigint, b: bigint) => bigint): GoFunction =>
  goFunction(['interface {}', 'interface {}'], (a, b) => int64(work(integerFrom(a), integerFrom(b))));

const foldFloats = (work: (a: number, b: number) => number): GoFunction =>
  goVariadic(['interface {}'], 'interface {}', (first, ...rest) =>
    rest.map(floatFrom).reduce((a, b) => work(a, b), floatFrom(first)),
  );

const decimals = (operation: DecimalOperation): GoFunction =>
  goVariadic(['interface {}'], 'interface {}', (first, ...rest) =>
    decimalResult(operation, floatFrom(first), rest.map(floatFrom)),
  );

const convert = (work: (value: GoValue) => GoValue): GoFunction => goFunction(['interface {}'], work);

function divisor(value: bigint): bigint {
  if (value === 0n) throw new Error('runtime error: integer divide by zero');
  return value;
}

function steps(start: bigint, stop: bigint, step: bigint): readonly bigint[] {
  const distance = stop - start;
  if (step === 0n && distance < 0n) throw new Error('step must not be 0');
  if (distance === 0n || step === 0n || distance > 0n !== step > 0n) return [];
  const size = step < 0n ? -step : step;
  const count = ((distance < 0n ? -distance : distance) + size - 1n) / size;
  checkCount(count);
  return Array.from({ length: Number(count) }, (_, n) => start + BigInt(n) * step);
}

/** The numbers from the first to the last, with an optional step between them. */
function sequence(params: readonly bigint[]): readonly bigint[] {
  const [first = 0n, second = 0n, third] = params;
  if (params.length === 0 || params.length > 3) return [];
  const [start, end] = params.length === 1 ? [1n, first] : [first, third ?? second];
  const direction = end < start ? -1n : 1n;
  const step = third === undefined ? direction : second;
  return direction < 0n && step > 0n ? [] : steps(start, end + direction, step);
}

function round(value: number, places: number, roundOn: number): number {
  const power = 10 ** places;
  const scaled = power * value;
  return (scaled - Math.trunc(scaled) >= roundOn ? Math.ceil(scaled) : Math.floor(scaled)) / power;
}

const maximum = fold((a, b) => (b > a ? b : a));

/** Sprig's number functions. They also accept strings. */
export const SPRIG_NUMBERS: GoFunctions = {
  atoi: goFunction(['string'], decimalInteger),
  int: convert(integerFrom),
  int64: convert((value) => int64(integerFrom(value))),
  float64: convert(floatFrom),
  toDecimal: convert((value) => {
    const digits = textFrom(value);
    return int64(/^[-+]?[0-7]+$/.test(digits) ? integerFrom(digits.replace(/^([-+]?)/, '$10o')) : 0n);
  }),
  add: goVariadic([], 'interface {}', (...values) => int64(values.map(integerFrom).reduce((a, b) => a + b, 0n))),
  add1: convert((value) => int64(integerFrom(value) + 1n)),
  sub: pair((a, b) => a - b),
  mul: fold((a, b) => a * b),
  div: pair((a, b) => a / divisor(b)),
  mod: pair((a, b) => a % divisor(b)),
  max: maximum,
  biggest: maximum,
  min: fold((a, b) => (b < a ? b : a)),
  maxf: foldFloats(Math.max),
  minf: foldFloats(Math.min),
  ceil: convert((value) => Math.ceil(floatFrom(value))),
  floor: convert((value) => Math.floor(floatFrom(value))),
  round: goVariadic(['interface {}', 'int'], 'float64', (value, places, roundOn = 0.5) =>
    round(floatFrom(value), Number(places), roundOn),
  ),
  add1f: convert((value) => decimalResult('add', floatFrom(value), [1])),
  addf: goVariadic([], 'interface {}', (...values) => decimalResult('add', 0, values.map(floatFrom))),
  subf: decimals('subtract'),
  mulf: decimals('multiply'),
  divf: decimals('divide'),
  until: goFunction(['int'], (count) => new GoList('int', steps(0n, count, count < 0n ? -1n : 1n))),
  untilStep: goFunction(['int', 'int', 'int'], (start, stop, step) => new GoList('int', steps(start, stop, step))),
  seq: goVariadic([], 'int', (...params) => sequence(params).join(' ')),
};

function decimalFrom(value: number): Decimal {
  const [mantissa = '0', exponent = '0'] = value.toExponential().split('e');
  const [whole = '', fraction = ''] = mantissa.split('.');
  return withPlaces({ digits: BigInt(whole + fraction), places: fraction.length - Number(exponent) }, 0);
}

function aligned(a: Decimal, b: Decimal): readonly [bigint, bigint, number] {
  const places = Math.max(a.places, b.places);
  return [withPlaces(a, places).digits, withPlaces(b, places).digits, places];
}

function calculate(operation: DecimalOperation, a: Decimal, b: Decimal): Decimal {
  if (operation === 'multiply') return { digits: a.digits * b.digits, places: a.places + b.places };
  const [left, right, places] = aligned(a, b);
  if (operation === 'add') return { digits: left + right, places };
  if (operation === 'subtract') return { digits: left - right, places };
  if (right === 0n) throw new Error('decimal division by 0');
  // Rounds half away from zero.
  const twice = (2n * left * 10n ** BigInt(PRECISION)) / right;
  return { digits: (twice + (twice < 0n ? -1n : 1n)) / 2n, places: PRECISION };
}

/** Decimal arithmetic, in which 0.1 + 0.2 is 0.3. @throws an `Error` on division by zero */
function decimalResult(operation: DecimalOperation, first: number, others: readonly number[]): number {
  const all = [first, ...others];
  if (!all.every(Number.isFinite)) throw new Error('Cannot create a Decimal from a number that is not finite');
  const { digits, places } = others.reduce<Decimal>(
    (result, value) => calculate(operation, result, decimalFrom(value)),
    decimalFrom(first),
  );
  return Number(`${digits}e${-places}`);
}
