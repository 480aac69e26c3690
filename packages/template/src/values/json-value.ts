import { anyList, anyMap, GoInteger, type GoValue } from './go-value.js';

/**
 * Converts a decoded JSON value. All its numbers are floats, as in Go.
 * @param options - `integers`: whole numbers become integers, which print without an exponent
 */
export function fromJson(value: unknown, options: { readonly integers?: boolean } = {}): GoValue {
  if (Array.isArray(value)) return anyList(value.map((item) => fromJson(item, options)));
  if (typeof value === 'object' && value !== null) {
    return anyMap(Object.entries(value).map(([key, item]) => [key, fromJson(item, options)] as const));
  }
  if (typeof value === 'number' && options.integers === true && Number.isInteger(value)) {
    return new GoInteger('int', BigInt(value), { isFloatToo: true });
  }
  return value as GoValue;
}
