import { isWhole, toDouble } from '../values/big-float.js';
import { ConversionError, convert } from '../values/convert.js';
import { ANY, NUMBER, TEXT } from '../values/type.js';
import { unknown, type Value } from '../values/value.js';

/** An attribute or element of a value cannot be accessed. */
export class AccessError extends Error {
  readonly summary: string;

  constructor(summary: string, detail: string) {
    super(detail);
    this.summary = summary;
  }
}

/** `target.name` @throws {@link AccessError} */
export function attributeOf(target: Value, name: string): Value {
  switch (target.kind) {
    case 'unknown':
      return unknown(ANY);
    case 'null':
      throw new AccessError(
        'Attempt to get attribute from null value',
        'This value is null, so it does not have any attributes.',
      );
    case 'object': {
      const value = target.entries.get(name);
      if (value !== undefined) return value;
      throw new AccessError(
        'Unsupported attribute',
        `This object does not have an attribute named ${JSON.stringify(name)}.`,
      );
    }
    case 'map': {
      const value = target.entries.get(name);
      if (value !== undefined) return value;
      throw new AccessError(
        'Missing map element',
        `This map does not have an element with the key ${JSON.stringify(name)}.`,
      );
    }
    default:
      throw new AccessError('Unsupported attribute', 'This value does not have any attributes.');
  }
}

/** `target[key]` @throws {@link AccessError} */
export function elementOf(target: Value, key: Value): Value {
  if (target.kind === 'null') {
    throw new AccessError('Attempt to index null value', 'This value is null, so it does not have any indices.');
  }
  if (key.kind === 'null') throw new AccessError('Invalid index', "Can't use a null value as an indexing key.");
  if (target.kind === 'unknown' || key.kind === 'unknown') return unknown(ANY);
  switch (target.kind) {
    case 'list':
    case 'tuple':
      return itemAt(target.items, key);
    case 'map':
    case 'object': {
      const name = convertKey(key, TEXT);
      const value = name.kind === 'text' ? target.entries.get(name.text) : undefined;
      if (value !== undefined) return value;
      throw invalidKey('the given key does not identify an element in this collection value');
    }
    case 'set':
      throw new AccessError(
        'Invalid index',
        "Elements of a set are identified only by their value and don't have any separate index or key to select with, so it's only possible to perform operations across all elements of the set.",
      );
    default:
      throw new AccessError('Invalid index', 'This value does not have any indices.');
  }
}

function itemAt(items: readonly Value[], key: Value): Value {
  const index = convertKey(key, NUMBER);
  if (index.kind !== 'number') throw invalidKey('a number is required');
  const position = toDouble(index.number);
  if (!isWhole(index.number)) {
    throw invalidKey('indexing a sequence requires a whole number, but the given index has a fractional part');
  }
  if (position < 0) throw invalidKey('a negative number is not a valid index for a sequence');
  const item = items[position];
  if (item !== undefined) return item;
  throw invalidKey(
    items.length === 0
      ? 'the collection has no elements'
      : 'the given index is greater than or equal to the length of the collection',
  );
}

function convertKey(key: Value, type: typeof NUMBER): Value {
  try {
    return convert(key, type);
  } catch (error) {
    throw error instanceof ConversionError ? invalidKey(error.message) : error;
  }
}

const invalidKey = (reason: string): AccessError =>
  new AccessError('Invalid index', `The given key does not identify an element in this collection value: ${reason}.`);
