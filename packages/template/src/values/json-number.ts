import { goQuote } from '@steppe/values';
import { NumberLiteral } from '@steppe/values/internal';
import { isInt64 } from './based-integer.js';
import { goFunction } from './go-function.js';
import { anyList, anyMap, GoInteger, GoObject, type GoValue } from './go-value.js';

/** Go's `json.Number`: a string in comparisons and formats, and a number when it is encoded. */
export class JsonNumber extends GoObject {
  declare readonly text: string;
  declare readonly json: bigint | number;

  constructor(text: string) {
    const value = Number(text);
    const integer = /^-?\d{1,19}$/.test(text) && isInt64(BigInt(text)) ? BigInt(text) : undefined;
    const methods = {
      String: goFunction([], () => text),
      Float64: goFunction([], () => value),
      Int64: goFunction([], () => {
        if (integer === undefined) throw new Error(`strconv.ParseInt: parsing ${goQuote(text)}: invalid syntax`);
        return new GoInteger('int64', integer);
      }),
    };
    super('json.Number', {}, { methods, text, json: integer ?? value });
  }
}

/** Converts a decoded JSON value, whose numbers become `json.Number`s. */
export function withJsonNumbers(value: unknown): GoValue {
  if (Array.isArray(value)) return anyList(value.map(withJsonNumbers));
  if (typeof value === 'number') return new JsonNumber(`${value}`);
  if (value instanceof NumberLiteral) return new JsonNumber(value.text);
  if (typeof value === 'string' || typeof value === 'boolean') return value;
  if (typeof value !== 'object' || value === null) return null;
  return anyMap(Object.entries(value).map(([key, item]) => [key, withJsonNumbers(item)] as const));
}
