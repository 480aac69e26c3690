import { LRUCache } from '@steppe/values/internal';
import type { Commit } from '../change/commit.js';
import type { RowIndexes, TableIndex } from '../table/table.js';
import type { TableData } from '../table/table-data.js';
import { RecentIndexes } from './recent-indexes.js';
import type { StateSnapshot } from './state-snapshot.js';
import { BY_NAMESPACE, valuesOf, type WatchTarget } from './watch-target.js';

/** A prefix with more rows takes the index of its table, since a page of a long list must not cost a scan. */
const MAX_PREFIX_ROWS = 4_096;

/** Each one runs for every write to its table. Beyond this many, the least recently used one is forgotten. */
const MAX_PREDICATES = 16;

const WHOLE_TABLE: TableIndex<RowIndexes> = { values: () => '' };

interface Followed {
  readonly matters: NonNullable<WatchTarget['matters']>;
  readonly selector: TableIndex<RowIndexes>;
  /** By the value of the selector. */
  readonly indexes: RecentIndexes;
}

/** The tables before and after a commit, by name. */
export interface TableChange {
  readonly before: ReadonlyMap<string, TableData>;
  readonly after: ReadonlyMap<string, TableData>;
}

/** The changes to a table that its rows do not show. */
class TableHistory {
  /** By key. */
  readonly deleted: RecentIndexes;
  /** The last change of any kind, since a namespace has too many rows to look at. */
  readonly namespaces: RecentIndexes;
  readonly relevant = new RelevantChanges();
  readonly #floor: number;
  readonly #moved = new Map<string, RecentIndexes>();

  constructor(floor: number) {
    this.#floor = floor;
    this.deleted = new RecentIndexes(floor);
    this.namespaces = new RecentIndexes(floor);
  }

  /** When an existing row last left or entered each value of a secondary index. */
  moved(index: string): RecentIndexes {
    let moved = this.#moved.get(index);
    if (moved === undefined) this.#moved.set(index, (moved = new RecentIndexes(this.#floor)));
    return moved;
  }
}

/**
 * Tells when the rows of a target last changed. Present rows show that themselves; removals are remembered here. Where
 * they are unknown, as after a start, the result is too high rather than too low, and never above the table's index.
 */
export class ChangeIndexes {
  readonly #histories = new Map<string, TableHistory>();

  of(snapshot: StateSnapshot, { table, key, where, prefix, namespace, rowIndex = modifyIndexOf }: WatchTarget): number {
    const tableIndex = snapshot.tableIndex(table);
    const history = this.#histories.get(table.name);
    if (history === undefined) return tableIndex;
    const newest = (rows: Iterable<RowIndexes>, maxRows: number): number => {
      let [highest, count] = [0, 0];
      for (const row of rows) {
        count += 1;
        highest = Math.max(highest, rowIndex(row));
        if (highest >= tableIndex || count > maxRows) return tableIndex;
      }
      return highest;
    };
    if (key !== undefined) {
      const row = snapshot.get(table, key);
      return row === undefined ? history.deleted.get(key) : rowIndex(row);
    }
    if (where !== undefined) {
      const present = newest(snapshot.find(table, where.index, where.value), Number.POSITIVE_INFINITY);
      return Math.max(present, history.moved(where.index).get(where.value));
    }
    if (prefix === undefined) return namespace === undefined ? tableIndex : history.namespaces.get(namespace);
    if (prefix === '') return tableIndex;
    return history.deleted.withPrefix(prefix, newest(snapshot.range(table, { prefix }), MAX_PREFIX_ROWS));
  }

  /** False if it is known that no change after `index` mattered to the target. */
  mayHaveMattered(snapshot: StateSnapshot, target: WatchTarget, index: number): boolean {
    const tableIndex = snapshot.tableIndex(target.table);
    return (this.#histories.get(target.table.name)?.relevant.lastOf(target, tableIndex) ?? tableIndex) > index;
  }

  didReset(tables: ReadonlyMap<string, TableData>): void {
    this.#histories.clear();
    for (const [name, { index }] of tables) this.#histories.set(name, new TableHistory(index));
  }

  didCommit({ index, mutations }: Commit, tables: TableChange): void {
    for (const { table, key } of mutations) {
      const [old, now] = [tables.before.get(table), tables.after.get(table)];
      const history = this.#histories.get(table);
      if (old === undefined || now === undefined || history === undefined) continue;
      if (old.unreadable.has(key) || now.unreadable.has(key)) {
        // An unreadable row may belong to any value.
        this.#histories.set(table, new TableHistory(index));
        continue;
      }
      const [before, after] = [old.get(key), now.get(key)];
      for (const row of [before, after])
        for (const name of valuesOf(BY_NAMESPACE, row)) history.namespaces.set(name, index);
      history.relevant.didChange(before, after, index);
      if (before === undefined) continue;
      if (after === undefined) history.deleted.set(key, index);
      for (const [name, definition] of Object.entries(now.table.indexes)) {
        const [from, to] = [valuesOf(definition, before), valuesOf(definition, after)];
        for (const value of without(from, to)) history.moved(name).set(value, index);
        for (const value of without(to, from)) history.moved(name).set(value, index);
      }
    }
  }
}

/**
 * Subtracts one list from another. A row can have a thousand values in an index, but most rows have one, for which a
 * set would be slower.
 */
function without(values: readonly string[], others: readonly string[]): readonly string[] {
  const set = others.length > 8 ? new Set(others) : undefined;
  return values.filter((value) => !(set?.has(value) ?? others.includes(value)));
}

const modifyIndexOf = ({ modifyIndex }: RowIndexes): number => modifyIndex;

/** Remembers the last change to a table that mattered to each named predicate, from its first use on. */
class RelevantChanges {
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
