import { BudgetError } from '../evaluation/budget.js';
import {
  add,
  bitLength,
  compare,
  floor,
  fromDouble,
  fromInteger,
  negate,
  signOf,
  toDouble,
  type BigFloat,
} from '../values/big-float.js';
import { NUMBER, TEXT, listOf } from '../values/type.js';
import { list, number } from '../values/value.js';
import { countAt, integerAt, numberOf, stringArgument } from './arguments.js';
import { FunctionError, type HclFunction } from './hcl-function.js';

const numberFunction = (work: (value: BigFloat) => BigFloat): HclFunction => ({
  parameters: [{ name: 'num', type: NUMBER }],
  returns: NUMBER,
  call: ([num]) => number(work(numberOf(num))),
});

/** Returns the number that `isBetter` prefers to all others. */
const choice = (isBetter: (order: number) => boolean): HclFunction => ({
  parameters: [],
  rest: { name: 'numbers', type: NUMBER },
  returns: NUMBER,
  call: (args) => {
    if (args.length === 0) throw new FunctionError('must pass at least one number');
    return args.reduce((best, value) => (isBetter(compare(numberOf(value), numberOf(best))) ? value : best));
  },
});

const doubleFunction = (names: readonly [string, string], work: (a: number, b: number) => number): HclFunction => ({
  parameters: names.map((name) => ({ name, type: NUMBER })),
  returns: NUMBER,
  call: ([a, b]) => {
    const result = work(toDouble(numberOf(a)), toDouble(numberOf(b)));
    if (!Number.isFinite(result)) throw new FunctionError('the result is not a finite number');
    return number(fromDouble(result));
  },
});

export const NUMBER_FUNCTIONS: Readonly<Record<string, HclFunction>> = {
  abs: numberFunction((value) => (signOf(value) < 0 ? negate(value) : value)),
  ceil: numberFunction((value) => negate(floor(negate(value)))),
  floor: numberFunction(floor),
  signum: {
    parameters: [{ name: 'num', type: NUMBER }],
    returns: NUMBER,
    call: (args) => {
      const value = integerAt(args, 0);
      return number(fromInteger(value < 0n ? -1 : value > 0n ? 1 : 0));
    },
  },
  max: choice((order) => order > 0),
  min: choice((order) => order < 0),
  pow: doubleFunction(['num', 'power'], (base, power) => base ** power),
  log: doubleFunction(['num', 'base'], (value, base) => Math.log(value) / Math.log(base)),
  parseint: {
    parameters: [
      { name: 'number', type: TEXT },
      { name: 'base', type: NUMBER },
    ],
    returns: NUMBER,
    call: (args) => {
      const digits = stringArgument(args[0]);
      const base = countAt(args, 1);
      if (base < 2 || base > 62) throw new FunctionError('base must be a whole number between 2 and 62 inclusive', 1);
      const value = parseDigits(digits, base);
      if (value === undefined) throw new FunctionError(`cannot parse "${digits}" as a base ${base} integer`, 0);
      return number(fromInteger(value, Math.max(64, bitLength(value))));
    },
  },
  range: {
    parameters: [],
    rest: { name: 'params', type: NUMBER },
    returns: listOf(NUMBER),
    call: (args) => list(NUMBER, range(args.map(numberOf)).map(number)),
  },
};

const MAX_DIGITS = 4096;

/** Up to base 36, letters are case-insensitive; above it, upper-case letters follow lower-case ones. */
function parseDigits(source: string, base: number): bigint | undefined {
  const digits = source.replace(/^[+-]/, '');
  if (!/^[0-9a-zA-Z]+$/.test(digits)) return undefined;
  if (digits.length > MAX_DIGITS) throw new BudgetError(`A number would have more than ${MAX_DIGITS} digits.`);
  let value = 0n;
  for (const digit of digits) {
    const isHighCapital = base > 36 && digit >= 'A' && digit <= 'Z';
    const worth = Number.parseInt(digit, 36) + (isHighCapital ? 26 : 0);
    if (worth >= base) return undefined;
    value = value * BigInt(base) + BigInt(worth);
  }
  return source.startsWith('-') ? -value : value;
}

const MAX_RANGE = 1024;

function range(params: readonly BigFloat[]): readonly BigFloat[] {
  const zero = fromInteger(0);
  const one = fromInteger(1);
  const [first, second, third] = params;
  if (first === undefined || params.length > 3) throw new FunctionError('must have one, two, or three arguments');
  const [start, limit] = second === undefined ? [zero, first] : [first, second];
  const isDown = compare(limit, start) < 0;
  const step = third ?? (isDown ? negate(one) : one);
  const values: BigFloat[] = [];
  // A step away from the limit gives an empty result.
  if (signOf(step) !== 0 && signOf(step) < 0 !== isDown) return values;
  for (let next = start; isDown ? compare(next, limit) > 0 : compare(next, limit) < 0; next = add(next, step)) {
    if (values.length === MAX_RANGE) {
      throw new FunctionError(
        `more than ${MAX_RANGE} values were generated; either decrease the difference between start and end or use a smaller step`,
      );
    }
    values.push(next);
  }
  return values;
}
