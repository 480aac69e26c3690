import { compareBytes } from '@steppe/values';
import type { Budget } from '../evaluation/budget.js';
import { fromInteger } from '../values/big-float.js';
import { compareValues, equals } from '../values/equal.js';
import { sameType } from '../values/same-type.js';
import { ANY, BOOL, listOf, NUMBER, TEXT } from '../values/type.js';
import { bool, list, NULL, number, tuple, type ListValue, type TupleValue, type Value } from '../values/value.js';
import { convertedAt, countAt, itemsOf, listAt, stringArgument } from './arguments.js';
import { FunctionError, type HclFunction, type Parameter } from './hcl-function.js';

const LIST: Parameter = { name: 'list', type: ANY };
const TEXTS: Parameter = { name: 'list', type: listOf(TEXT) };
const COLLECTION: Parameter = { name: 'collection', type: ANY };

export const LIST_FUNCTIONS: Readonly<Record<string, HclFunction>> = {
  length: {
    parameters: [COLLECTION],
    returns: NUMBER,
    call: ([collection]) => {
      const size = itemsOf(collection)?.length ?? (collection?.kind === 'map' ? collection.entries.size : undefined);
      if (size === undefined) throw new FunctionError(NO_COLLECTION);
      return number(fromInteger(size));
    },
  },
  element: {
    parameters: [LIST, { name: 'index', type: NUMBER }],
    call: (args) => {
      const { items } = sequenceAt(args, 0);
      const index = countAt(args, 1);
      const element = items.at(index % items.length);
      if (element === undefined) throw new FunctionError('cannot use element function with an empty list');
      return element;
    },
  },
  index: {
    parameters: [COLLECTION, { name: 'key', type: ANY }],
    call: elementAt,
  },
  contains: {
    parameters: [LIST, { name: 'value', type: ANY, allowsNull: true }],
    returns: BOOL,
    call: ([collection, value]) => {
      const items = itemsOf(collection);
      if (items === undefined) throw new FunctionError('must be a list, a set or a tuple', 0);
      return bool(value !== undefined && items.some((item) => equals(item, value)));
    },
  },
  concat: {
    parameters: [],
    rest: { name: 'seqs', type: ANY },
    call: (args, { budget }) => {
      if (args.length === 0) throw new FunctionError('at least one list is required');
      const parts = args.map((_, at) => sequenceAt(args, at));
      const items = parts.flatMap((part) => part.items);
      const [first] = parts;
      const isList = (part: ListValue | TupleValue): boolean =>
        part.kind !== 'tuple' && first?.kind === 'list' && sameType(part.element, first.element);
      return sequenceOf(parts.every(isList) ? first : undefined, items, budget);
    },
  },
  flatten: {
    parameters: [LIST],
    call: ([nested], { budget }) => {
      const items = itemsOf(nested);
      if (items === undefined) throw new FunctionError('can only flatten lists, sets and tuples', 0);
      const flat: Value[] = [];
      const visit = (item: Value): void => {
        const inner = itemsOf(item);
        if (inner === undefined) flat.push(item);
        else for (const element of inner) visit(element);
      };
      for (const item of items) visit(item);
      return sequenceOf(undefined, flat, budget);
    },
  },
  distinct: {
    parameters: [LIST],
    call: (args) => {
      const { element, items } = listAt(args, 0);
      const inOrder = items
        .map((item, at) => ({ item, at }))
        .sort((a, b) => compareValues(a.item, b.item) || a.at - b.at);
      const firsts = inOrder.filter(({ item }, at) => at === 0 || !equals(item, inOrder[at - 1]?.item ?? item));
      return list(
        element,
        firsts.sort((a, b) => a.at - b.at).map(({ item }) => item),
      );
    },
  },
  compact: {
    parameters: [TEXTS],
    returns: listOf(TEXT),
    call: ([texts]) =>
      list(
        TEXT,
        (itemsOf(texts) ?? []).filter((item) => item.kind !== 'null' && stringArgument(item) !== ''),
      ),
  },
  sort: {
    parameters: [TEXTS],
    returns: listOf(TEXT),
    call: ([texts]) => {
      const items = itemsOf(texts) ?? [];
      const missing = items.findIndex(({ kind }) => kind === 'null');
      if (missing !== -1) throw new FunctionError(`element ${missing} is null; a null string cannot be sorted`, 0);
      return list(
        TEXT,
        items.toSorted((a, b) => compareBytes(stringArgument(a), stringArgument(b))),
      );
    },
  },
  slice: {
    parameters: [LIST, { name: 'start_index', type: NUMBER }, { name: 'end_index', type: NUMBER }],
    call: (args, { budget }) => {
      const source = sequenceAt(args, 0);
      const [start, end] = [countAt(args, 1), countAt(args, 2)];
      const { length } = source.items;
      if (start < 0) throw new FunctionError('start index must not be less than zero', 1);
      if (start > length) throw new FunctionError('start index must not be greater than the length of the list', 1);
      if (end > length) throw new FunctionError('end index must not be greater than the length of the list', 2);
      if (start > end) throw new FunctionError('start index must not be greater than end index', 1);
      return sequenceOf(source, source.items.slice(start, end), budget);
    },
  },
  chunklist: {
    parameters: [LIST, { name: 'size', type: NUMBER }],
    call: (args, { budget }) => {
      const { element, items } = listAt(args, 0);
      const size = countAt(args, 1) || items.length;
      if (size < 0) throw new FunctionError('the size argument must be positive');
      const chunks: Value[] = [];
      for (let at = 0; at < items.length; at += size) chunks.push(list(element, items.slice(at, at + size)));
      budget.takeElements(items.length + chunks.length);
      return list(listOf(element), chunks);
    },
  },
};

const NO_COLLECTION = 'collection must be a list, a map or a tuple';

/** Reads an argument that is a list or a tuple. @throws {@link FunctionError} */
function sequenceAt(args: readonly Value[], position: number): ListValue | TupleValue {
  const value = args[position];
  if (value?.kind === 'list' || value?.kind === 'tuple') return value;
  throw new FunctionError('must be a list or a tuple', position);
}

/** Returns elements of a list as a list, and elements of any other collection as a tuple. */
function sequenceOf(source: Value | undefined, items: readonly Value[], budget: Budget): Value {
  budget.takeElements(items.length);
  return source?.kind === 'list' ? list(source.element, items) : tuple(items);
}

function elementAt(args: readonly Value[]): Value {
  const [collection] = args;
  if (collection?.kind === 'map') {
    const found = collection.entries.get(stringArgument(convertedAt(args, 1, TEXT)));
    if (found === undefined) throw new FunctionError('the map does not have this key', 1);
    return found;
  }
  const items = itemsOf(collection);
  if (items === undefined) throw new FunctionError(NO_COLLECTION);
  const found = items[countAt([NULL, convertedAt(args, 1, NUMBER)], 1)];
  if (found === undefined) throw new FunctionError(`key must be between 0 and ${items.length} inclusive`);
  return found;
}
