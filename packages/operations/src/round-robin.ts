/** Orders items so that the first item of every key precedes the second item of any key, and so on. */
export function roundRobin<T>(items: readonly T[], keyOf: (item: T) => string): readonly T[] {
  const counts = new Map<string, number>();
  const ranked = items.map((item) => {
    const round = counts.get(keyOf(item)) ?? 0;
    counts.set(keyOf(item), round + 1);
    return { item, round };
  });
  return ranked.toSorted((a, b) => a.round - b.round).map(({ item }) => item);
}
