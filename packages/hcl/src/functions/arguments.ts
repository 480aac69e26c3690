import type { Budget } from '../evaluation/budget.js';
import { toInteger, type BigFloat } from '../values/big-float.js';
import { ConversionError, convert } from '../values/convert.js';
import type { Type } from '../values/type.js';
import { commonType } from '../values/unify.js';
import { list, NULL, text, typeOf, type ListValue, type Value } from '../values/value.js';
import { FunctionError } from './hcl-function.js';

/** The value of a string argument. */
export function stringArgument(value: Value | undefined): string {
  if (value?.kind !== 'text') throw unconverted(value);
  return value.text;
}

/** The value of a number argument. */
export function numberOf(value: Value | undefined): BigFloat {
  if (value?.kind !== 'number') throw unconverted(value);
  return value.number;
}

/** The items of a list, set or tuple; `undefined` for other values. */
export const itemsOf = (value: Value | undefined): readonly Value[] | undefined =>
  value?.kind === 'list' || value?.kind === 'set' || value?.kind === 'tuple' ? value.items : undefined;

/** The entries of a map or an object; `undefined` for other values. */
export const entriesOf = (value: Value | undefined): ReadonlyMap<string, Value> | undefined =>
  value?.kind === 'map' || value?.kind === 'object' ? value.entries : undefined;

const MAX_INT64 = 2n ** 63n - 1n;

/** Reads an integer argument. @throws {@link FunctionError} if it is not a 64-bit integer */
export function integerAt(args: readonly Value[], position: number): bigint {
  const integer = toInteger(numberOf(args[position]));
  if (integer !== undefined && integer >= -MAX_INT64 - 1n && integer <= MAX_INT64) return integer;
  throw new FunctionError(`value must be a whole number, between ${-MAX_INT64 - 1n} and ${MAX_INT64}`, position);
}

/** Like {@link integerAt}, for values that are compared to lengths. Values beyond the safe range of doubles are rounded. */
export const countAt = (args: readonly Value[], position: number): number => Number(integerAt(args, position));

/**
 * Creates a string that is not much longer than its source. For longer results, check the budget before creating them.
 */
export function textWithin(budget: Budget, value: string): Value {
  budget.takeText(value.length);
  return text(value);
}

const unconverted = (value: Value | undefined): TypeError =>
  new TypeError(`An argument was not converted before the call: ${value?.kind ?? 'missing'}`);

/**
 * The elements of an argument as a list with one type.
 * @throws {@link FunctionError} if it has no elements, or if they have no common type
 */
export function listAt(args: readonly Value[], position: number): ListValue {
  const value = args[position];
  if (value?.kind === 'list') return value;
  const items = itemsOf(value);
  if (items === undefined) throw new FunctionError('must be a list, a set or a tuple', position);
  const element = value?.kind === 'set' ? value.element : commonType(items.map(typeOf));
  if (element === undefined) throw new FunctionError('all elements must have the same type', position);
  return list(
    element,
    items.map((item) => convert(item, element)),
  );
}

/** Converts an argument to a type that depends on the other arguments. @throws {@link FunctionError} if it does not fit */
export function convertedAt(args: readonly Value[], position: number, type: Type): Value {
  const value = args[position] ?? NULL;
  try {
    return convert(value, type);
  } catch (error) {
    throw error instanceof ConversionError ? new FunctionError(error.message, position) : error;
  }
}
