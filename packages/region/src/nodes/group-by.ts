/** A list that is not empty. */
export type Some<T> = [T, ...T[]];

export function groupBy<T>(items: readonly T[], key: (item: T) => string): ReadonlyMap<string, Some<T>> {
  const groups = new Map<string, Some<T>>();
  for (const item of items) {
    const group = groups.get(key(item));
    if (group === undefined) groups.set(key(item), [item]);
    else group.push(item);
  }
  return groups;
}
