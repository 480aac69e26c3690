import { bytesFromText } from './bytes.js';
import { printValue } from './format-value.js';
import { GoInteger, GoList, GoMap, integerOf, typeName, type GoValue } from './go-value.js';
import { JsonNumber } from './json-number.js';

type Basic = {
  readonly kind: 'text' | 'integer' | 'float' | 'boolean';
  readonly value: string | bigint | number | boolean;
};

function basicOf(value: GoValue): Basic | undefined {
  const integer = integerOf(value);
  if (integer !== undefined) return { kind: 'integer', value: integer };
  if (typeof value === 'string') return { kind: 'text', value };
  if (value instanceof JsonNumber) return { kind: 'text', value: value.text };
  if (typeof value === 'number') return { kind: 'float', value };
  return typeof value === 'boolean' ? { kind: 'boolean', value } : undefined;
}

/** Prepares two values for comparison. A JSON number takes the type of the other operand. */
function basicsOf(a: GoValue, b: GoValue): readonly [Basic | undefined, Basic | undefined] {
  const asFloat = (value: GoValue, other: GoValue): GoValue =>
    value instanceof GoInteger && value.isFloatToo && typeof other === 'number' ? Number(value.value) : value;
  return [basicOf(asFloat(a, b)), basicOf(asFloat(b, a))];
}

const isMissing = (value: GoValue): value is undefined | null => value === undefined || value === null;

const incompatible = (a: GoValue, b: GoValue): Error =>
  new Error(`incompatible types for comparison: ${typeName(a)} and ${typeName(b)}`);

/** Go's `eq` for two values. @throws an `Error` if they cannot be compared */
export function isEqual(a: GoValue, b: GoValue): boolean {
  if (isMissing(a) || isMissing(b)) return isMissing(a) && isMissing(b);
  const [left, right] = basicsOf(a, b);
  if (left?.kind !== right?.kind) throw incompatible(a, b);
  if (left !== undefined) return left.value === right?.value;
  if (b instanceof GoList || b instanceof GoMap) {
    throw new Error(`non-comparable type ${printValue(b)}: ${typeName(b)}`);
  }
  return a === b;
}

/** Go's `lt`. @throws an `Error` if the values have no order */
export function isLess(a: GoValue, b: GoValue): boolean {
  const [left, right] = basicsOf(a, b);
  if (left === undefined || right === undefined) throw new Error('invalid type for comparison');
  if (left.kind !== right.kind) throw incompatible(a, b);
  if (left.kind === 'boolean') throw new Error('invalid type for comparison');
  if (typeof left.value === 'string' && typeof right.value === 'string')
    return Buffer.compare(bytesFromText(left.value), bytesFromText(right.value)) < 0;
  return left.value < right.value;
}
