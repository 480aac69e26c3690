import { isError, readMember, TOO_LARGE, UNREADABLE, ValueWalk } from '@steppe/values/log-values/internal';
import { errorMessage } from '@steppe/values';
import { types } from 'node:util';
import { quoteJson } from './json-string.js';
import { listOf, membersOf, prefixesOf } from './key-list.js';
import { RenderedValue } from './rendered-value.js';

/** An object with more keys is a table, whose keys do not come again. */
const MAX_KEYS = 64;

let isSharing = false;
let shared: Map<object, string> | undefined;

/** While this is on, each object is encoded once. It is on for one record, whose lines and history all need the JSON. */
export function shareEncodings(isOn: boolean): void {
  isSharing = isOn;
  shared = undefined;
}

/**
 * Encodes the value of a field for a JSON line: errors as their message, bytes as base64,
 * integers of any size unquoted, and NaN and infinities as strings. Object keys are sorted. Values with a `toJSON`
 * (secrets, dates) use it.
 * Never throws: a value without a JSON form becomes a string such as `[function]` or `[circular]`.
 */
export function encodeJsonValue(value: unknown, walk?: ValueWalk): string {
  switch (typeof value) {
    case 'string':
      return walk?.count(0, value.length) === false ? '' : quoteJson(value);
    case 'number':
      return Number.isFinite(value) ? `${value}` : `"${nonFiniteText(value)}"`;
    case 'bigint':
    case 'boolean':
      return `${value}`;
    case 'undefined':
      return 'null';
    case 'object':
      if (value === null) return 'null';
      return walk === undefined ? encodeField(value) : encodeObject(value, walk);
    default:
      return `"[${typeof value}]"`;
  }
}

/** Names of NaN and the infinities as Go prints them. */
export function nonFiniteText(value: number): string {
  if (Number.isNaN(value)) return 'NaN';
  return value > 0 ? '+Inf' : '-Inf';
}

/** The result of `toJSON` if the value has one, otherwise the value itself. */
export function representative(value: object): unknown {
  return 'toJSON' in value && typeof value.toJSON === 'function' ? (value.toJSON as () => unknown)() : value;
}

function encodeField(value: object): string {
  let json = shared?.get(value);
  if (json !== undefined) return json;
  const walk = new ValueWalk();
  json = encodeObject(value, walk);
  if (walk.isTooLarge) json = `"${TOO_LARGE}"`;
  if (isSharing) (shared ??= new Map()).set(value, json);
  return json;
}

function encodeObject(value: object, walk: ValueWalk): string {
  const refusal = walk.enter(value);
  if (refusal !== undefined) return `"${refusal}"`;
  try {
    if (isPlain(value)) return encodeMembers(value, walk);
    if (value instanceof RenderedValue) return value.json();
    if (isError(value)) return encodeJsonValue(errorMessage(value), walk);
    if (value instanceof Uint8Array)
      return walk.count(0, value.length) ? `"${Buffer.from(value).toString('base64')}"` : '';
    const shown = representative(value);
    if (shown !== value) return encodeJsonValue(shown, walk);
    if (Array.isArray(value)) return encodeItems(value, walk);
    if (value instanceof Set) return encodeItems([...value], walk);
    // Listing the keys of a large one would already exhaust the memory.
    if (types.isTypedArray(value) && !walk.count(value.length)) return '';
    if (!(value instanceof Map)) return encodeMembers(value, walk);
    return encodeMembers(Object.fromEntries([...value].map(([key, member]) => [String(key), member])), walk);
  } catch {
    return `"${UNREADABLE}"`;
  } finally {
    walk.leave();
  }
}

/** Whether an object is printed as its members. Most are, and skip the checks for each class. */
export const isPlain = (value: object): boolean =>
  Object.getPrototypeOf(value) === Object.prototype && !('toJSON' in value);

function encodeItems(items: readonly unknown[], walk: ValueWalk): string {
  const { length } = items;
  if (!walk.count(length)) return '';
  let json = '[';
  for (let n = 0; n < length; n += 1) json += (n === 0 ? '' : ',') + encodeJsonValue(readMember(items, n), walk);
  return `${json}]`;
}

function encodeMembers(members: object, walk: ValueWalk): string {
  const keys = Object.keys(members);
  if (keys.length === 0 || !walk.count(keys.length)) return '{}';
  let json = '';
  for (const { prefixes } of keys.length <= MAX_KEYS ? listOf(keys).members : membersOf(keys, prefixesOf)) {
    walk.count(0, prefixes.plain.length);
    json += (json === '' ? prefixes.first : prefixes.plain) + encodeJsonValue(readMember(members, prefixes.key), walk);
  }
  return `${json}}`;
}
