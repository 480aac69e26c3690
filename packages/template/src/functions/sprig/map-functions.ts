import { goFunction, goVariadic, type GoFunctions } from '../../values/go-function.js';
import { anyList, anyMap, GoList, GoMap, textList, type GoValue } from '../../values/go-value.js';
import { deleteEntry, mergeInto, setEntry } from '../../values/map-changes.js';
import { sortedEntries } from '../../values/map-order.js';
import { textFrom } from './casts.js';

const MAP = 'map[string]interface {}';

const merged = ({ overwrites }: { readonly overwrites: boolean }) =>
  goVariadic([MAP], MAP, (map, ...others) => {
    for (const other of others) mergeInto(map, other, { overwrites });
    return map;
  });
const merge = merged({ overwrites: false });
const mergeOverwrite = merged({ overwrites: true });

/** @param known - copies already made, for values that occur several times */
function copied(value: GoValue, known = new Map<GoValue, GoValue>()): GoValue {
  const found = known.get(value);
  if (found !== undefined) return found;
  let copy = value;
  if (value instanceof GoList) {
    copy = new GoList(
      value.elementType,
      value.items.map((item) => copied(item, known)),
    );
  } else if (value instanceof GoMap) {
    const entries = Array.from(value.entries, ([key, item]) => [key, copied(item, known)] as const);
    copy = new GoMap(value, new Map(entries), value.members);
  }
  known.set(value, copy);
  return copy;
}
const deepCopy = goFunction(['interface {}'], (value) => copied(value));

/** Looks up a value in nested maps. @param args - the keys, the default value and the map */
function dig(...args: readonly GoValue[]): GoValue {
  if (args.length < 3) throw new Error('dig needs at least three arguments');
  let value = args.at(-1);
  for (const key of args.slice(0, -2)) {
    if (!(value instanceof GoMap) || typeof key !== 'string') throw new Error('dig requires string keys and a map');
    if (!value.entries.has(key)) return args.at(-2);
    value = value.entries.get(key);
  }
  return value;
}

/** Sprig's map functions. Some of them mutate their argument. */
export const SPRIG_MAPS: GoFunctions = {
  dict: goVariadic([], 'interface {}', (...args) => {
    const entries = args.flatMap((key, n) =>
      n % 2 === 0 ? [[textFrom(key), n + 1 < args.length ? args[n + 1] : ''] as const] : [],
    );
    return anyMap(entries);
  }),
  get: goFunction([MAP, 'string'], ({ entries }, key) => (entries.has(key) ? entries.get(key) : '')),
  set: goFunction([MAP, 'string', 'interface {}'], (map, key, value) => {
    setEntry(map, key, value);
    return map;
  }),
  unset: goFunction([MAP, 'string'], (map, key) => {
    deleteEntry(map, key);
    return map;
  }),
  hasKey: goFunction([MAP, 'string'], ({ entries }, key) => entries.has(key)),
  pluck: goVariadic(['string'], MAP, (key, ...maps) =>
    anyList(maps.filter(({ entries }) => entries.has(key)).map(({ entries }) => entries.get(key))),
  ),
  keys: goVariadic([], MAP, (...maps) => textList(maps.flatMap((map) => sortedEntries(map).map(([key]) => `${key}`)))),
  values: goFunction([MAP], (map) => anyList(sortedEntries(map).map(([, value]) => value))),
  pick: goVariadic([MAP], 'string', ({ entries }, ...keys) =>
    anyMap(keys.filter((key) => entries.has(key)).map((key) => [key, entries.get(key)])),
  ),
  omit: goVariadic([MAP], 'string', ({ entries }, ...keys) => {
    const omitted = new Set<unknown>(keys);
    return anyMap(
      Array.from(entries, ([key, value]) => [`${key}`, value] as const).filter(([key]) => !omitted.has(key)),
    );
  }),
  merge,
  mustMerge: merge,
  mergeOverwrite,
  mustMergeOverwrite: mergeOverwrite,
  deepCopy,
  mustDeepCopy: deepCopy,
  dig: goVariadic([], 'interface {}', dig),
};
