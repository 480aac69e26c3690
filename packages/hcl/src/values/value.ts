import { compareBytes } from '@steppe/values';
import { BudgetError } from '../evaluation/budget.js';
import type { BigFloat } from './big-float.js';
import { ANY, BOOL, NUMBER, TEXT, type Type } from './type.js';

/** A value of the language. Collections are immutable. */
export type Value =
  | NullValue
  | UnknownValue
  | TextValue
  | NumberValue
  | BoolValue
  | ListValue
  | MapValue
  | TupleValue
  | ObjectValue;

/** No value, which fits every type. The `type` of a literal `null` is `any`. */
export interface NullValue {
  readonly kind: 'null';
  readonly type: Type;
}
/** A value that is not known yet, such as a variable that is set later. All results computed from it are unknown as well. */
export interface UnknownValue {
  readonly kind: 'unknown';
  readonly type: Type;
}
/** Always in Unicode normalization form C; created with {@link text}. */
export interface TextValue {
  readonly kind: 'text';
  readonly text: string;
}
export interface NumberValue {
  readonly kind: 'number';
  readonly number: BigFloat;
}
export interface BoolValue {
  readonly kind: 'bool';
  readonly bool: boolean;
}
/** Both are limited, so that every value can be traversed recursively, even if it contains the same list repeatedly. */
interface Nested {
  /** Nesting depth of collections, including this one. */
  readonly depth: number;
  /** See {@link weightOf}. */
  readonly weight: number;
}
/**
 * A list, or a set with distinct, sorted items (strings by bytes, numbers by value, false before true). Created with
 * {@link list} or `setOfValues`.
 */
export interface ListValue extends Nested {
  readonly kind: 'list' | 'set';
  readonly element: Type;
  readonly items: readonly Value[];
}
/** Entries are sorted by the bytes of their keys; created with {@link map}. */
export interface MapValue extends Nested {
  readonly kind: 'map';
  readonly element: Type;
  readonly entries: ReadonlyMap<string, Value>;
}
/** Value of `[a, b]`, in which each item has its own type. Created with {@link tuple}. */
export interface TupleValue extends Nested {
  readonly kind: 'tuple';
  readonly items: readonly Value[];
}
/** Value of `{ a = b }`, in which each entry has its own type. Sorted by the bytes of the keys; created with {@link object}. */
export interface ObjectValue extends Nested {
  readonly kind: 'object';
  readonly entries: ReadonlyMap<string, Value>;
}

const MAX_DEPTH = 100;
const MAX_WEIGHT = 4_000_000;

export const NULL: NullValue = { kind: 'null', type: ANY };
export const TRUE: BoolValue = { kind: 'bool', bool: true };
export const FALSE: BoolValue = { kind: 'bool', bool: false };

export const text = (value: string): TextValue => ({ kind: 'text', text: value.normalize('NFC') });
export const bool = (value: boolean): BoolValue => (value ? TRUE : FALSE);
export const number = (value: BigFloat): NumberValue => ({ kind: 'number', number: value });
export const unknown = (type: Type): UnknownValue => ({ kind: 'unknown', type });
export const tuple = (items: readonly Value[]): TupleValue => ({ kind: 'tuple', items, ...measure(items) });
export const list = (element: Type, items: readonly Value[]): ListValue => sequence('list', element, items);

export const sequence = (kind: 'list' | 'set', element: Type, items: readonly Value[]): ListValue => ({
  kind,
  element,
  items,
  ...measure(items),
});

export function map(element: Type, entries: Iterable<readonly [string, Value]>): MapValue {
  const inOrder = inKeyOrder(entries);
  return { kind: 'map', element, entries: inOrder, ...measure(inOrder.values()) };
}

export function object(entries: Iterable<readonly [string, Value]>): ObjectValue {
  const inOrder = inKeyOrder(entries);
  return { kind: 'object', entries: inOrder, ...measure(inOrder.values()) };
}

/**
 * Cost of traversing a value, in evaluation steps: one for each value in it, and one more for every 16 characters.
 * It must be taken from the budget for every operand and argument that is compared, converted or passed to a function.
 */
export function weightOf(value: Value): number {
  if (value.kind === 'text') return 1 + (value.text.length >> 4);
  return 'weight' in value ? value.weight : 1;
}

/** @throws {@link BudgetError} */
function measure(items: Iterable<Value>): Nested {
  let depth = 1;
  let weight = 1;
  for (const item of items) {
    if ('depth' in item && item.depth >= depth) depth = item.depth + 1;
    weight += weightOf(item);
  }
  if (depth > MAX_DEPTH) throw new BudgetError(`Lists and objects would be nested more than ${MAX_DEPTH} levels deep.`);
  if (weight > MAX_WEIGHT) throw new BudgetError('The total size of a list or object would be too large.');
  return { depth, weight };
}

/** If a key is repeated, the last value wins. */
function inKeyOrder(entries: Iterable<readonly [string, Value]>): ReadonlyMap<string, Value> {
  const byKey = new Map(entries);
  let previous: string | undefined;
  for (const key of byKey.keys()) {
    if (previous !== undefined && compareBytes(previous, key) > 0) {
      return new Map([...byKey].toSorted(([a], [b]) => compareBytes(a, b)));
    }
    previous = key;
  }
  return byKey;
}

export function typeOf(value: Value): Type {
  switch (value.kind) {
    case 'null':
    case 'unknown':
      return value.type;
    case 'text':
      return TEXT;
    case 'number':
      return NUMBER;
    case 'bool':
      return BOOL;
    case 'list':
    case 'set':
    case 'map':
      return { kind: value.kind, element: value.element };
    case 'tuple':
      return { kind: 'tuple', elements: value.items.map(typeOf) };
    case 'object':
      return { kind: 'object', attributes: new Map([...value.entries].map(([key, item]) => [key, typeOf(item)])) };
  }
}
