import { isObject } from '@steppe/values/internal';
import { anyList, anyMap, type GoValue } from '../values/go-value.js';

/** Decodes JSON as Go does: all numbers are floats. @throws an `Error` if it is invalid, or a number is too large */
export const parseJson = (text: string): GoValue => convert(JSON.parse(text));

function convert(value: unknown): GoValue {
  if (Array.isArray(value)) return anyList(value.map(convert));
  if (isObject(value)) return anyMap(Object.entries(value).map(([key, item]) => [wellFormed(key), convert(item)]));
  if (typeof value === 'string') return wellFormed(value);
  if (typeof value !== 'number') return typeof value === 'boolean' ? value : null;
  if (!Number.isFinite(value)) throw new Error('json: a number is too large for a float64');
  return value;
}

/** A lone surrogate would be taken for a byte. */
const wellFormed = (text: string): string => text.replace(/\p{Cs}/gu, '\ufffd');
