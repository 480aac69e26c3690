import { compareBytes } from '@steppe/values';
import { compare } from './big-float.js';
import type { Type } from './type.js';
import { sequence, type ListValue, type Value } from './value.js';

/** Implements `==`: values of different kinds are never equal, and collections are compared by content. */
export const equals = (a: Value, b: Value): boolean => compareValues(a, b) === 0;

/** Creates a set: distinct values in sorted order. */
export const setOfValues = (element: Type, items: Iterable<Value>): ListValue =>
  sequence(
    'set',
    element,
    [...items].sort(compareValues).filter((item, at, all) => at === 0 || !equals(item, all[at - 1] as Value)),
  );

const KINDS: readonly Value['kind'][] = [
  'bool',
  'number',
  'text',
  'list',
  'set',
  'tuple',
  'map',
  'object',
  'unknown',
  'null',
];

/** Sort order of sets: strings by bytes, numbers by value, false before true, collections item by item, null last. */
export function compareValues(a: Value, b: Value): number {
  if (a === b) return 0;
  switch (a.kind) {
    case 'text':
      if (b.kind === 'text') return compareBytes(a.text, b.text);
      break;
    case 'number':
      if (b.kind === 'number') return compare(a.number, b.number);
      break;
    case 'bool':
      if (b.kind === 'bool') return Number(a.bool) - Number(b.bool);
      break;
    case 'list':
    case 'set':
    case 'tuple':
      if (b.kind === a.kind) return compareItems(a.items, b.items);
      break;
    case 'map':
    case 'object':
      if (b.kind === a.kind) return compareEntries([...a.entries], [...b.entries]);
      break;
    case 'null':
    case 'unknown':
      break;
  }
  return KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind);
}

function compareItems(a: readonly Value[], b: readonly Value[]): number {
  for (const [at, item] of a.entries()) {
    const other = b[at];
    if (other === undefined) break;
    const order = compareValues(item, other);
    if (order !== 0) return order;
  }
  return a.length - b.length;
}

function compareEntries(a: readonly (readonly [string, Value])[], b: readonly (readonly [string, Value])[]): number {
  for (const [at, [key, item]] of a.entries()) {
    const other = b[at];
    if (other === undefined) break;
    const order = compareBytes(key, other[0]) || compareValues(item, other[1]);
    if (order !== 0) return order;
  }
  return a.length - b.length;
}
