import type { Clock } from '@steppe/runtime';
import type { Table } from '../table/table.js';
import { rowId } from './state-draft.js';

/** The table, or the rows, that a caller waits for. */
export interface WatchTarget {
  readonly table: Table;
  /** Primary key of a single row; absent for the whole table. */
  readonly key?: string;
  /** Selects the rows whose keys begin with it; ignored if there is a `key`. */
  readonly prefix?: string;
}

export interface WaitOptions {
  /** Maximum wait, in milliseconds. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

interface Waiter {
  readonly targets: readonly WatchTarget[];
  check(): void;
  wake(): void;
}

type Waiters = Map<string, Set<Waiter>>;

/** Callers that wait for changes to tables and rows. A commit only touches the waiters for what it changed. */
export class Watches {
  readonly #clock: Clock;
  readonly #hasChanged: (target: WatchTarget, index: number) => boolean;
  /** Waiters for tables and single rows, by table name or {@link rowId}. */
  readonly #waiters: Waiters = new Map();
  /** Waiters for key prefixes, by table and prefix. */
  readonly #ofPrefixes = new Map<string, Waiters>();

  /** @param hasChanged - whether a target has changed beyond an index */
  constructor(hasChanged: (target: WatchTarget, index: number) => boolean, { clock }: { readonly clock: Clock }) {
    this.#hasChanged = hasChanged;
    this.#clock = clock;
  }

  /** Resolves with true once a target has changed beyond `index`, or with false on timeout or abort. */
  waitBeyond(targets: readonly WatchTarget[], index: number, { timeoutMs, signal }: WaitOptions): Promise<boolean> {
    const isPast = (): boolean => targets.some((target) => this.#hasChanged(target, index));
    if (isPast()) return Promise.resolve(true);
    if (signal?.aborted) return Promise.resolve(false);
    return new Promise((resolve) => {
      const finish = (changed: boolean): void => {
        this.#remove(waiter);
        timer.cancel();
        signal?.removeEventListener('abort', giveUp);
        resolve(changed);
      };
      const giveUp = (): void => finish(false);
      const waiter: Waiter = { targets, check: () => void (isPast() && finish(true)), wake: () => finish(true) };
      const timer = this.#clock.setTimer(timeoutMs, giveUp);
      this.#add(waiter);
      signal?.addEventListener('abort', giveUp, { once: true });
    });
  }

  /** Wakes callers that wait for these tables and rows. @param ids - table names and {@link rowId}s */
  didChange(ids: Iterable<string>): void {
    for (const id of ids) {
      check(this.#waiters.get(id));
      if (this.#ofPrefixes.size > 0) this.#didChangeRow(id);
    }
  }

  /** Wakes every caller, because a restored row may differ from the one it has seen and yet have a lower index. */
  didReset(): void {
    for (const group of [this.#waiters, ...this.#ofPrefixes.values()])
      for (const waiters of group.values()) for (const waiter of waiters) waiter.wake();
  }

  /** Looks up every prefix of the row's key, so that the cost does not depend on the number of waiting callers. */
  #didChangeRow(id: string): void {
    const end = id.indexOf('\0');
    const byPrefix = end < 0 ? undefined : this.#ofPrefixes.get(id.slice(0, end));
    if (byPrefix === undefined) return;
    const key = id.slice(end + 1);
    for (let length = 0; length <= key.length; length += 1) check(byPrefix.get(key.slice(0, length)));
  }

  #add(waiter: Waiter): void {
    for (const target of waiter.targets) {
      const { id, group } = this.#placeOf(target);
      const waiters = group.get(id);
      if (waiters === undefined) group.set(id, new Set([waiter]));
      else waiters.add(waiter);
    }
  }

  #remove(waiter: Waiter): void {
    for (const target of waiter.targets) {
      const { id, group } = this.#placeOf(target);
      const waiters = group.get(id);
      waiters?.delete(waiter);
      if (waiters?.size === 0) group.delete(id);
      if (group.size === 0) this.#ofPrefixes.delete(target.table.name);
    }
  }

  #placeOf({ table, key, prefix }: WatchTarget): { readonly id: string; readonly group: Waiters } {
    if (key !== undefined) return { id: rowId(table.name, key), group: this.#waiters };
    if (prefix === undefined) return { id: table.name, group: this.#waiters };
    const group = this.#ofPrefixes.get(table.name) ?? new Map<string, Set<Waiter>>();
    this.#ofPrefixes.set(table.name, group);
    return { id: prefix, group };
  }
}

function check(waiters: Iterable<Waiter> = []): void {
  for (const waiter of waiters) waiter.check();
}
