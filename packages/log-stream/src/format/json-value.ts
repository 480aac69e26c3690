import { compareBytes, errorMessage } from '@steppe/values';
import { types } from 'node:util';
import { isLogDuration } from '../record/log-duration.js';
import { RenderedValue } from './rendered-value.js';

/**
 * Encodes the value of a field for a JSON line: durations as integer nanoseconds, errors as their message, bytes as base64,
 * integers of any size unquoted, and NaN and infinities as strings. Object keys are sorted. Values with a `toJSON`
 * (secrets, dates) use it.
 * @throws a TypeError for values without a JSON form: functions, symbols and circular objects
 */
export function encodeJsonValue(value: unknown, ancestors: readonly object[] = []): string {
  switch (typeof value) {
    case 'string':
      return quoteJson(value);
    case 'number':
      return Number.isFinite(value) ? `${value}` : `"${nonFiniteText(value)}"`;
    case 'bigint':
    case 'boolean':
      return `${value}`;
    case 'undefined':
      return 'null';
    case 'object':
      return value === null ? 'null' : encodeObject(value, ancestors);
    default:
      throw new TypeError(`a ${typeof value} does not serialize`);
  }
}

/** Names of NaN and the infinities as Go prints them. */
export function nonFiniteText(value: number): string {
  if (Number.isNaN(value)) return 'NaN';
  return value > 0 ? '+Inf' : '-Inf';
}

/** Whether a value is printed as its message; includes errors from other realms. */
export const isError = (value: unknown): boolean => types.isNativeError(value) || value instanceof Error;

/** The result of `toJSON` if the value has one, otherwise the value itself. */
export function representative(value: object): unknown {
  return 'toJSON' in value && typeof value.toJSON === 'function' ? (value.toJSON as () => unknown)() : value;
}

function encodeObject(value: object, ancestors: readonly object[]): string {
  if (value instanceof RenderedValue) return value.json();
  if (isLogDuration(value)) return `${value.nanoseconds}`;
  if (isError(value)) return quoteJson(errorMessage(value));
  if (value instanceof Uint8Array) return `"${Buffer.from(value).toString('base64')}"`;
  if (ancestors.includes(value)) throw new TypeError('an object contains itself');
  const inside = [...ancestors, value];
  const shown = representative(value);
  if (shown !== value) return encodeJsonValue(shown, inside);
  if (Array.isArray(value)) return `[${value.map((item) => encodeJsonValue(item, inside)).join(',')}]`;
  if (value instanceof Set) return encodeJsonValue([...value], inside);
  const members = (
    value instanceof Map ? Object.fromEntries([...value].map(([key, member]) => [String(key), member])) : value
  ) as Readonly<Record<string, unknown>>;
  return `{${sortBytewise(Object.keys(members))
    .map((key) => `${quoteJson(key)}:${encodeJsonValue(members[key], inside)}`)
    .join(',')}}`;
}

/** Unlike Go, includes the controls beyond C0, because JSON logs are read in terminals too. */
const TO_ESCAPE = /[<>&\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;
const LONE_SURROGATE = /\p{Cs}/u;
/** Printable ASCII without characters that need escaping, which covers nearly all logged text. */
const AS_IT_IS = /^[ !#-%'-;=?-[\]-~]*$/;

/** Quotes a JSON string like Go: safe inside HTML, with invalid Unicode replaced. */
export function quoteJson(text: string): string {
  if (AS_IT_IS.test(text)) return `"${text}"`;
  if (LONE_SURROGATE.test(text)) {
    return `"${text
      .split(LONE_SURROGATE)
      .map((part) => quoteJson(part).slice(1, -1))
      .join('\\ufffd')}"`;
  }
  return JSON.stringify(text).replace(
    TO_ESCAPE,
    (char) => `\\u${(char.codePointAt(0) ?? 0).toString(16).padStart(4, '0')}`,
  );
}

/** Sorts keys by their UTF-8 bytes, in place. */
export const sortBytewise = (keys: string[]): string[] => keys.sort(compareBytes);
