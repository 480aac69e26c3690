import type { RowIndexes, TableIndex } from '../table/table.js';
import type { TableData } from '../table/table-data.js';
import type { WatchTarget } from './watch-target.js';
import { BY_NAMESPACE, valuesOf } from './watch-target.js';

/** Waiters by what they select, then by their predicate, so that each predicate runs once per change. */
type Selections<Waiter> = Map<string, Map<WatchTarget['matters'], Set<Waiter>>>;

/** The waiters for the rows of one table, arranged so that a changed row leads straight to those that it concerns. */
export class TableWaiters<Waiter> {
  readonly #ofKeys: Selections<Waiter> = new Map();
  /** The empty prefix stands for the whole table. */
  readonly #ofPrefixes: Selections<Waiter> = new Map();
  readonly #ofNamespaces: Selections<Waiter> = new Map();
  /** By the name of the secondary index. */
  readonly #ofValues = new Map<string, Selections<Waiter>>();
  #size = 0;

  get isEmpty(): boolean {
    return this.#size === 0;
  }

  add(target: WatchTarget, waiter: Waiter): void {
    const selections = this.#ensureSelections(target);
    const name = nameOf(target);
    let groups = selections.get(name);
    if (groups === undefined) selections.set(name, (groups = new Map()));
    let waiters = groups.get(target.matters);
    if (waiters === undefined) groups.set(target.matters, (waiters = new Set()));
    waiters.add(waiter);
    this.#size += 1;
  }

  remove(target: WatchTarget, waiter: Waiter): void {
    const selections = this.#ensureSelections(target);
    const name = nameOf(target);
    const groups = selections.get(name);
    const waiters = groups?.get(target.matters);
    waiters?.delete(waiter);
    if (waiters?.size === 0) groups?.delete(target.matters);
    if (groups?.size === 0) selections.delete(name);
    this.#size -= 1;
  }

  /** Adds to `found` the groups of waiters that the change of a row concerns. */
  match(key: string, old: TableData, now: TableData, found: Set<ReadonlySet<Waiter>>): void {
    const [before, after] = [old.get(key), now.get(key)];
    // Nothing is known about an unreadable row, so it concerns everyone who may have selected it.
    const isReadable = !old.unreadable.has(key) && !now.unreadable.has(key);
    const collect = (selections: Selections<Waiter>, name: string, wasIn = true, isIn = true): void => {
      for (const [matters, waiters] of selections.get(name) ?? []) {
        if (found.has(waiters)) continue;
        if (!isReadable || matters?.(wasIn ? before : undefined, isIn ? after : undefined) !== false)
          found.add(waiters);
      }
    };
    const collectValues = (selections: Selections<Waiter>, index: TableIndex<RowIndexes>): void => {
      if (selections.size === 0) return;
      const [from, to] = [valuesOf(index, before), valuesOf(index, after)];
      for (const value of from) collect(selections, value, true, to.includes(value));
      for (const value of to) if (!from.includes(value)) collect(selections, value, false, true);
      if (!isReadable) for (const value of selections.keys()) collect(selections, value);
    };
    collect(this.#ofKeys, key);
    const longest = this.#ofPrefixes.size > (this.#ofPrefixes.has('') ? 1 : 0) ? key.length : 0;
    for (let length = 0; length <= longest; length += 1) collect(this.#ofPrefixes, key.slice(0, length));
    collectValues(this.#ofNamespaces, BY_NAMESPACE);
    for (const [name, selections] of this.#ofValues)
      collectValues(selections, now.table.indexes[name] as TableIndex<RowIndexes>);
  }

  #ensureSelections({ key, where, prefix, namespace }: WatchTarget): Selections<Waiter> {
    if (key !== undefined) return this.#ofKeys;
    if (where === undefined)
      return prefix === undefined && namespace !== undefined ? this.#ofNamespaces : this.#ofPrefixes;
    let selections = this.#ofValues.get(where.index);
    if (selections === undefined) this.#ofValues.set(where.index, (selections = new Map()));
    return selections;
  }
}

const nameOf = ({ key, where, prefix, namespace }: WatchTarget): string =>
  key ?? where?.value ?? prefix ?? namespace ?? '';
