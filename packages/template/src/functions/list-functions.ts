import { goFunction, type GoFunctions } from '../values/go-function.js';
import { anyMap, GoList, GoMap, integerOf, type GoFunction, type GoValue } from '../values/go-value.js';
import { JsonNumber } from '../values/json-number.js';
import { mergeInto, setEntry } from '../values/map-changes.js';
import { sortedEntries } from '../values/map-order.js';
import { printValue } from '../values/format-value.js';

/** Whether a list has an element, or a string contains another one. Numbers are only equal to numbers of their kind. */
function isIn(list: GoValue, wanted: GoValue): boolean {
  if (typeof list === 'string') return typeof wanted === 'string' && list.includes(wanted);
  if (!(list instanceof GoList)) return false;
  const key = comparable(wanted);
  return key !== undefined && list.items.some((item) => comparable(item) === key);
}

const comparable = (value: GoValue): string | number | bigint | undefined => {
  if (typeof value === 'string' || typeof value === 'number') return value;
  // The prefix is in no string, which a `json.Number` never equals.
  return value instanceof JsonNumber ? `\ud800${value.text}` : integerOf(value);
};

/** Defines a function that looks for several values in one list, which comes last. */
const containment = (
  decide: (wanted: readonly GoValue[], isFound: (value: GoValue) => boolean) => boolean,
): GoFunction =>
  goFunction(['[]interface {}', 'interface {}'], (wanted, list) => {
    if (typeof list === 'string' || !(list instanceof GoList)) return decide(wanted, (value) => isIn(list, value));
    const known = new Set(list.items.map(comparable));
    return decide(wanted, (value) => comparable(value) !== undefined && known.has(comparable(value)));
  });

/** Turns keys such as `a/b` into nested maps. @throws an `Error` if a key is both a value and a map */
export function nestEntries(entries: Iterable<readonly [string, GoValue]>): GoMap {
  const root = anyMap([]);
  for (const [path, value] of entries) {
    const parts = path.split('/');
    const last = parts.pop() ?? '';
    let map = root;
    for (const part of parts) {
      const known = map.entries.get(part);
      const inner = known ?? anyMap([]);
      if (!(inner instanceof GoMap)) {
        throw new Error(`not a map: "${path}": "${part}" already has value "${printValue(inner)}"`);
      }
      if (known === undefined) setEntry(map, part, inner);
      map = inner;
    }
    if (last !== '') setEntry(map, last, value);
  }
  return root;
}

const mergedWith = (overwrites: boolean): GoFunction =>
  goFunction(['map[string]interface {}', 'map[string]interface {}'], (map, other) =>
    mergeInto(map, other, { overwrites }),
  );

/** Functions for lists and maps. */
export const LIST_FUNCTIONS: GoFunctions = {
  in: goFunction(['interface {}', 'interface {}'], isIn),
  contains: goFunction(['interface {}', 'interface {}'], (wanted, list) => isIn(list, wanted)),
  containsAll: containment((wanted, isFound) => wanted.every(isFound)),
  containsAny: containment((wanted, isFound) => wanted.some(isFound)),
  containsNone: containment((wanted, isFound) => !wanted.some(isFound)),
  containsNotAll: containment((wanted, isFound) => !wanted.every(isFound)),
  mergeMap: mergedWith(false),
  mergeMapWithOverride: mergedWith(true),
  explodeMap: goFunction(['map[string]interface {}'], (map) =>
    nestEntries(sortedEntries(map).map(([key, value]) => [`${key}`, value] as const)),
  ),
};
