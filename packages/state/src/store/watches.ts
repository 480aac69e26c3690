import type { Clock } from '@steppe/runtime';
import type { Commit } from '../change/commit.js';
import type { TableData } from '../table/table-data.js';
import type { RowIndexes, TableIndex } from '../table/table.js';
import type { TableChange } from './change-indexes.js';
import { BY_NAMESPACE, valuesOf, type WatchTarget } from './watch-target.js';

export interface WaitOptions {
  /** Maximum wait, in milliseconds. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

interface Waiter {
  /** Commits up to this one do not wake it. */
  readonly index: number;
  finish(hasChanged: boolean): void;
}

/** Waiters by what they select, then by their predicate, so that each predicate runs once per change. */
type Selections<Waiter> = Map<string, Map<WatchTarget['matters'], Set<Waiter>>>;

/** Callers that wait for changes to tables and rows. A commit only touches the waiters for what it changed. */
export class Watches {
  readonly #clock: Clock;
  readonly #all = new Set<Waiter>();
  readonly #ofTables = new Map<string, TableWaiters<Waiter>>();

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  /** Resolves with true once a future commit beyond `index` changes a target, or with false on timeout or abort. */
  wait(targets: readonly WatchTarget[], index: number, { timeoutMs, signal }: WaitOptions): Promise<boolean> {
    if (signal?.aborted) return Promise.resolve(false);
    return new Promise((resolve) => {
      const finish = (hasChanged: boolean): void => {
        if (!this.#all.delete(waiter)) return;
        for (const target of targets) this.#ensureWaiters(target).remove(target, waiter);
        timer.cancel();
        signal?.removeEventListener('abort', giveUp);
        resolve(hasChanged);
      };
      const giveUp = (): void => finish(false);
      const waiter: Waiter = { index, finish };
      const timer = this.#clock.setTimer(timeoutMs, giveUp);
      this.#all.add(waiter);
      for (const target of targets) this.#ensureWaiters(target).add(target, waiter);
      signal?.addEventListener('abort', giveUp, { once: true });
    });
  }

  didCommit({ index, mutations }: Commit, { before, after }: TableChange): void {
    if (this.#all.size === 0) return;
    const found = new Set<ReadonlySet<Waiter>>();
    for (const { table, key } of mutations) {
      const waiters = this.#ofTables.get(table);
      if (waiters === undefined || waiters.isEmpty) continue;
      const [old, now] = [before.get(table), after.get(table)];
      if (old !== undefined && now !== undefined) waiters.match(key, old, now, found);
    }
    for (const waiters of found) for (const waiter of waiters) if (index > waiter.index) waiter.finish(true);
  }

  /** Wakes every caller, because a restored row may differ from the one it has seen and yet have a lower index. */
  didReset(): void {
    for (const waiter of this.#all) waiter.finish(true);
  }

  #ensureWaiters({ table }: WatchTarget): TableWaiters<Waiter> {
    let waiters = this.#ofTables.get(table.name);
    if (waiters === undefined) this.#ofTables.set(table.name, (waiters = new TableWaiters()));
    return waiters;
  }
}

/** The waiters for the rows of one table, arranged so that a changed row leads straight to those that it concerns. */
class TableWaiters<Waiter> {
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
