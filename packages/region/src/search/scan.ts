import type { Steps } from '@steppe/runtime/internal';

/** The items that are picked from rows. A search can pause at any row, even if it picks none for a long time. */
export class Scan<T> implements Iterable<T> {
  /** For each row, its item or `undefined`. */
  readonly picks: () => Iterable<T | undefined>;

  private constructor(picks: () => Iterable<T | undefined>) {
    this.picks = picks;
  }

  /** @param pick - returns `undefined` to skip a row */
  static of<Row, T>(rows: Iterable<Row>, pick: (row: Row) => T | undefined): Scan<T> {
    return new Scan(function* picks() {
      for (const row of picksOf(rows)) yield row === undefined ? undefined : pick(row);
    });
  }

  *[Symbol.iterator](): Iterator<T> {
    for (const item of this.picks()) if (item !== undefined) yield item;
  }
}

const picksOf = <T>(items: Iterable<T>): Iterable<T | undefined> =>
  items instanceof Scan ? (items as Scan<T>).picks() : items;

/** The first items, and whether there are more. */
export function* firstOf<T>(
  all: Iterable<T>,
  limit: number,
): Steps<{ readonly items: readonly T[]; readonly isTruncated: boolean }> {
  const items: T[] = [];
  for (const item of picksOf(all)) {
    yield;
    if (item === undefined) continue;
    if (items.length === limit) return { items, isTruncated: true };
    items.push(item);
  }
  return { items, isTruncated: false };
}
