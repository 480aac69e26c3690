import type { Clock } from '@steppe/runtime';
import type { Commit } from '../change/commit.js';
import type { TableChange } from './change-indexes.js';
import { TableWaiters } from './table-waiters.js';
import type { WatchTarget } from './watch-target.js';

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
