import { isSteppeError, parseGoDuration } from '@steppe/values';
import { toInteger } from '../values/big-float.js';
import { ConversionError, convert } from '../values/convert.js';
import { toPlain } from '../values/plain.js';
import { typeName } from '../values/type-name.js';
import { NUMBER, type Type } from '../values/type.js';
import { typeOf, type Value } from '../values/value.js';
import type { AttributeShape } from './block-shape.js';

/** An argument does not accept a value, for a specific reason. */
export class UnsuitableValueError extends Error {
  readonly summary: string;

  constructor(detail: string, summary = 'Unsuitable value type') {
    super(detail);
    this.summary = summary;
  }
}

/** An argument of a type, returned as plain JavaScript. @param allowsNull - whether null counts as not given */
export const ofType = (type: Type, allowsNull = true): AttributeShape => ({
  read: (value) => {
    requireValue(value, allowsNull);
    return toPlain(convert(value, type));
  },
});

/** An argument whose expression itself is the value, such as the name of a type. */
export const EXPRESSION: AttributeShape = { isExpression: true, read: (value) => value };

/** An integer of the given bit width. */
export function integerOfBits(bits: number, allowsNull = true): AttributeShape {
  const limit = 2n ** BigInt(bits - 1);
  return {
    read: (value) => {
      requireValue(value, allowsNull);
      const converted = convert(value, NUMBER);
      if (converted.kind !== 'number') return null;
      const integer = toInteger(converted.number);
      if (integer === undefined || integer < -limit || integer >= limit) {
        throw new ConversionError(`value must be a whole number, between ${-limit} and ${limit - 1n}`);
      }
      return Number.isSafeInteger(Number(integer)) ? Number(integer) : integer;
    },
  };
}

/** A duration such as `1m30s` or an integer number of nanoseconds; returned in nanoseconds. */
export const DURATION: AttributeShape = {
  read: (value) => {
    if (value.kind === 'null') throw new UnsuitableValueError('Unsuitable duration value: nil', 'Unsuitable value');
    if (value.kind === 'number') return NANOSECONDS.read(value);
    if (value.kind !== 'text') {
      throw new ConversionError(`expected a string but found ${typeName(typeOf(value))}`);
    }
    try {
      return plainInteger(parseGoDuration(value.text));
    } catch (error) {
      if (!isSteppeError(error, 'DURATION_INVALID')) throw error;
      throw new UnsuitableValueError(`Unsuitable duration value: ${error.message}`);
    }
  },
};
const NANOSECONDS = integerOfBits(64);

const plainInteger = (value: bigint): number | bigint => (Number.isSafeInteger(Number(value)) ? Number(value) : value);

function requireValue(value: Value, allowsNull: boolean): void {
  if (value.kind === 'null' && !allowsNull) throw new ConversionError('null value is not allowed');
}
