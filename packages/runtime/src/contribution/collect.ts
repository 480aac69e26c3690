/** An item bound to a contribution point. */
export interface Contribution {
  /** Lower values come first; equal values keep the order in which they were bound. Default: 0. */
  readonly order?: number;
}

/**
 * Sorts contributions and indexes them by key, once at startup.
 * @throws an `Error` that names the contribution point, the key and both contributors if two have the same key
 */
export function collectByKey<T extends object>(
  point: string,
  contributions: readonly T[],
  keyOf: (contribution: T) => string,
): ReadonlyMap<string, T> {
  const byKey = new Map<string, T>();
  for (const contribution of inOrder(contributions)) {
    const key = keyOf(contribution);
    const earlier = byKey.get(key);
    if (earlier !== undefined) {
      throw new Error(
        `two contributions to ${point} share the key "${key}": ${describe(earlier)} and ${describe(contribution)}`,
      );
    }
    byKey.set(key, contribution);
  }
  return byKey;
}

/** Sorts by `order`. The sort is stable. */
export function inOrder<T extends object>(contributions: readonly T[]): readonly T[] {
  return contributions.toSorted((a, b) => orderOf(a) - orderOf(b));
}

const orderOf = (contribution: Contribution): number => contribution.order ?? 0;

const describe = (contribution: object): string => {
  const name = contribution.constructor.name;
  return name === 'Object' ? JSON.stringify(contribution).slice(0, 80) : name;
};
