import { LRUCache } from '@steppe/values/internal';
import type { RowIndexes, TableIndex } from '../table/table.js';
import { RecentIndexes } from './recent-indexes.js';
import type { WatchTarget } from './watch-target.js';
import { BY_NAMESPACE, valuesOf } from './watch-target.js';

/** Each one runs for every write to its table. Beyond this many, the least recently used one is forgotten. */
const MAX_PREDICATES = 16;

const WHOLE_TABLE: TableIndex<RowIndexes> = { values: () => '' };

interface Followed {
  readonly matters: NonNullable<WatchTarget['matters']>;
  readonly selector: TableIndex<RowIndexes>;
  /** By the value of the selector. */
  readonly indexes: RecentIndexes;
}

/** Remembers the last change to a table that mattered to each named predicate, from its first use on. */
export class RelevantChanges {
  readonly #followed = new LRUCache<string, Followed>({ max: MAX_PREDICATES });

  /** An index at or after the last change that mattered to the target. */
  lastOf({ table, key, where, prefix, namespace, matters, mattersName }: WatchTarget, tableIndex: number): number {
    if (matters === undefined || mattersName === undefined || (key ?? prefix) !== undefined) return tableIndex;
    const byNamespace = namespace === undefined ? WHOLE_TABLE : BY_NAMESPACE;
    const selector = where === undefined ? byNamespace : table.indexes[where.index];
    if (selector === undefined) return tableIndex;
    const name = JSON.stringify([mattersName, where?.index ?? namespace !== undefined]);
    const followed = this.#followed.get(name) ?? { matters, selector, indexes: new RecentIndexes(tableIndex) };
    this.#followed.set(name, followed);
    return followed.indexes.get(where?.value ?? namespace ?? '');
  }

  didChange(before: RowIndexes | undefined, after: RowIndexes | undefined, index: number): void {
    for (const { matters, selector, indexes } of this.#followed.values()) {
      const [from, to] = [valuesOf(selector, before), valuesOf(selector, after)];
      for (const value of from) if (matters(before, to.includes(value) ? after : undefined)) indexes.set(value, index);
      for (const value of to) if (!from.includes(value) && matters(undefined, after)) indexes.set(value, index);
    }
  }
}
