import { JSON_OBJECT, tryDecodeValue } from '@steppe/domain/decoding/internal';
import { compareBytes } from '@steppe/values';
import { isObject, NumberLiteral, parseExactJson } from '@steppe/values/internal';
import * as v from 'valibot';
import type { HeldSecret } from './held-secret.js';

const RESPONSE = v.object({ data: JSON_OBJECT });
const VERSIONED_DATA = v.object({ data: JSON_OBJECT, metadata: JSON_OBJECT });

/**
 * The values of `${secret.NAME.KEY}`. The default engine, `kv_v2`, applies only to a response that has the form of that
 * engine, so that other engines work without a setting.
 * @param engine - `config.engine` of the block
 */
export function blockValues(held: HeldSecret, engine: string | undefined): Readonly<Record<string, string>> {
  const data = tryDecodeValue(RESPONSE, parseExactJson(held.json))?.data ?? {};
  const mayBeVersioned = (engine || 'kv_v2') === 'kv_v2' && held.engine !== 'kv1';
  const values = mayBeVersioned ? (tryDecodeValue(VERSIONED_DATA, data)?.data ?? data) : data;
  return Object.fromEntries(Object.entries(values).map(([key, value]) => [key, value === null ? '' : goText(value)]));
}

/** Formats a JSON value as Go prints it. */
function goText(value: unknown): string {
  if (typeof value === 'string') return value;
  if (value instanceof NumberLiteral) return value.text;
  if (Array.isArray(value)) return `[${value.map(goText).join(' ')}]`;
  if (!isObject(value)) return value === null ? '<nil>' : JSON.stringify(value);
  const keys = Object.keys(value).toSorted(compareBytes);
  return `map[${keys.map((key) => `${key}:${goText(value[key])}`).join(' ')}]`;
}
