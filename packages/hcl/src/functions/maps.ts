import { sameType } from '../values/same-type.js';
import { ANY, listOf, TEXT } from '../values/type.js';
import { list, map, object, text, tuple, type Value } from '../values/value.js';
import { convertedAt, entriesOf, itemsOf, stringArgument } from './arguments.js';
import { FunctionError, type HclFunction } from './hcl-function.js';

export const MAP_FUNCTIONS: Readonly<Record<string, HclFunction>> = {
  lookup: {
    parameters: [
      { name: 'inputMap', type: ANY },
      { name: 'key', type: TEXT },
      { name: 'default', type: ANY },
    ],
    call: (args) => {
      const found = mappingAt(args, 0).get(stringArgument(args[1]));
      if (found !== undefined) return found;
      const [source] = args;
      return convertedAt(args, 2, source?.kind === 'map' ? source.element : ANY);
    },
  },
  keys: {
    parameters: [{ name: 'inputMap', type: ANY }],
    returns: listOf(TEXT),
    call: (args, { budget }) => {
      const entries = mappingAt(args, 0);
      budget.takeElements(entries.size);
      return list(TEXT, Array.from(entries.keys(), text));
    },
  },
  values: {
    parameters: [{ name: 'mapping', type: ANY }],
    call: (args, { budget }) => {
      const items = [...mappingAt(args, 0).values()];
      budget.takeElements(items.length);
      const [source] = args;
      return source?.kind === 'map' ? list(source.element, items) : tuple(items);
    },
  },
  merge: {
    parameters: [],
    rest: { name: 'maps', type: ANY, allowsNull: true },
    call: (args, { budget }) => {
      const given = args.filter(({ kind }) => kind !== 'null');
      const parts = args.flatMap(({ kind }, at) => (kind === 'null' ? [] : [mappingAt(args, at)]));
      budget.takeElements(parts.reduce((sum, { size }) => sum + size, 0));
      const entries = parts.flatMap((part) => [...part]);
      const [first] = given;
      return first?.kind === 'map' &&
        given.every((part) => part.kind === 'map' && sameType(part.element, first.element))
        ? map(first.element, entries)
        : object(entries);
    },
  },
  zipmap: {
    parameters: [
      { name: 'keys', type: listOf(TEXT) },
      { name: 'values', type: ANY },
    ],
    call: ([keys, values], { budget }) => {
      const names = itemsOf(keys) ?? [];
      const items = itemsOf(values);
      if (items === undefined) throw new FunctionError('must be a list or a tuple', 1);
      if (names.length !== items.length) {
        throw new FunctionError(`number of keys (${names.length}) does not match number of values (${items.length})`);
      }
      budget.takeElements(names.length);
      const entries = items.map((item, at): [string, Value] => {
        const name = names[at];
        if (name?.kind !== 'text') throw new FunctionError(`element ${at} is null, but keys must have a name`, 0);
        return [name.text, item];
      });
      return values?.kind === 'list' ? map(values.element, entries) : object(entries);
    },
  },
};

/** @throws {@link FunctionError} if the argument is neither a map nor an object */
function mappingAt(args: readonly Value[], position: number): ReadonlyMap<string, Value> {
  const entries = entriesOf(args[position]);
  if (entries === undefined) throw new FunctionError('must be a map or an object', position);
  return entries;
}
