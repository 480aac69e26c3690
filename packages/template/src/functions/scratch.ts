import { goFunction, type GoFunctions } from '../values/go-function.js';
import { anyList, anyMap, GoMap, GoObject, nilIfEmpty, type GoValue } from '../values/go-value.js';
import { setEntry } from '../values/map-changes.js';
import { sortedEntries } from '../values/map-order.js';

/** The function `scratch`: a store for one rendering. Methods that change it print nothing. */
export function scratchFunctions(): GoFunctions {
  const store = new Map<string, GoValue>();
  const setInMap = (name: string, key: string, value: GoValue, options: { readonly replaces: boolean }): string => {
    const map = store.get(name) ?? anyMap([]);
    if (!(map instanceof GoMap) || map.valueType !== 'interface {}') throw new Error(`"${name}" is not a map`);
    store.set(name, map);
    if (options.replaces || !map.entries.has(key)) setEntry(map, key, value ?? null);
    return '';
  };
  const methods: GoFunctions = {
    Key: goFunction(['string'], (name) => store.has(name)),
    Get: goFunction(['string'], (name) => store.get(name)),
    Set: goFunction(['string', 'interface {}'], (name, value) => {
      store.set(name, value);
      return '';
    }),
    SetX: goFunction(['string', 'interface {}'], (name, value) => {
      if (!store.has(name)) store.set(name, value);
      return '';
    }),
    MapSet: goFunction(['string', 'string', 'interface {}'], (name, key, value) =>
      setInMap(name, key, value, { replaces: true }),
    ),
    MapSetX: goFunction(['string', 'string', 'interface {}'], (name, key, value) =>
      setInMap(name, key, value, { replaces: false }),
    ),
    MapValues: goFunction(['string'], (name) => {
      const map = store.get(name);
      return nilIfEmpty(anyList(map instanceof GoMap ? sortedEntries(map).map(([, value]) => value) : []));
    }),
  };
  const scratch = new GoObject('*template.Scratch', {}, { methods });
  return { scratch: goFunction([], () => scratch) };
}
