/** A list that is not empty. */
export type Some<T> = [T, ...T[]];

/** Groups items by key, with the keys in order of first appearance, as `Map.groupBy` does from Node.js 21 on. */
export function groupBy<T, Key>(items: Iterable<T>, keyOf: (item: T) => Key): ReadonlyMap<Key, Some<T>> {
  const groups = new Map<Key, Some<T>>();
  for (const item of items) {
    const key = keyOf(item);
    if (groups.get(key)?.push(item) === undefined) groups.set(key, [item]);
  }
  return groups;
}
