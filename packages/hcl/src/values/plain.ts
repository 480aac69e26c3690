import { BudgetError } from '../evaluation/budget.js';
import { fromDouble, fromInteger, toDouble, toInteger } from './big-float.js';
import { ConversionError } from './convert.js';
import { bool, NULL, number, object, text, tuple, type NumberValue, type Value } from './value.js';

/**
 * Converts a value to plain JavaScript, as used in free-form maps. 64-bit integers stay exact, as a `bigint` if
 * necessary; other numbers become the nearest double.
 * @throws {@link ConversionError} for unknown values, and for numbers that are too large
 */
export function toPlain(value: Value): unknown {
  switch (value.kind) {
    case 'null':
      return null;
    case 'unknown':
      throw new ConversionError('value must be known');
    case 'text':
      return value.text;
    case 'bool':
      return value.bool;
    case 'number':
      return plainNumber(value);
    case 'list':
    case 'set':
    case 'tuple':
      return value.items.map(toPlain);
    case 'map':
    case 'object':
      return Object.fromEntries(Array.from(value.entries, ([key, item]) => [key, toPlain(item)]));
  }
}

function plainNumber({ number }: NumberValue): number | bigint {
  const double = toDouble(number);
  if (Number.isSafeInteger(double)) return double;
  if (!Number.isFinite(double)) throw new ConversionError('a number below 1.8e308 is required');
  const integer = Math.abs(double) > 2 ** 63 ? undefined : toInteger(number);
  return integer !== undefined && integer === BigInt.asIntN(64, integer) ? integer : double;
}

const MAX_DEPTH = 100;

/** Converts strings, finite numbers, bigints, booleans, null, undefined, and arrays and objects of these. */
export function fromPlain(plain: unknown, depth = 0): Value {
  if (depth > MAX_DEPTH) throw new BudgetError(`Arrays and objects may be nested ${MAX_DEPTH} levels deep.`);
  if (plain === null || plain === undefined) return NULL;
  if (typeof plain === 'string') return text(plain);
  if (typeof plain === 'boolean') return bool(plain);
  if (typeof plain === 'bigint') return number(fromInteger(plain, 512));
  if (typeof plain === 'number' && Number.isFinite(plain)) return number(fromDouble(plain));
  if (Array.isArray(plain)) return tuple(plain.map((item) => fromPlain(item, depth + 1)));
  if (typeof plain !== 'object') throw new TypeError(`A ${typeof plain} cannot be converted to an HCL value.`);
  return object(Object.entries(plain).map(([key, item]) => [key.normalize('NFC'), fromPlain(item, depth + 1)]));
}
