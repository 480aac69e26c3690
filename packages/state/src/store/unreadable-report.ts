import type { Logger, Metrics } from '@steppe/runtime';
import type { UnreadableRow } from '../change/commit.js';
import { STATE_METRICS } from '../metrics.js';
import { DISCARDED_ROWS } from './discarded-rows.js';
import type { StateSnapshot } from './state-snapshot.js';

type Rows = ReadonlyMap<string, UnreadableRow>;

/** Maximum number of rows of a table that are logged for one change. */
const MAX_LOGGED = 100;
const NONE: Rows = new Map();

/** Logs rows that become unreadable or readable again, and updates the gauge. */
export class UnreadableReport {
  readonly #deps: { readonly logger: Logger; readonly metrics: Metrics };
  readonly #known = new Map<string, Rows>();
  #count = 0;

  constructor(deps: { readonly logger: Logger; readonly metrics: Metrics }) {
    this.#deps = deps;
  }

  /** @param isCommit - whether a commit has led to the snapshot; otherwise the whole state was read or replaced */
  update(snapshot: StateSnapshot, { isCommit }: { readonly isCommit: boolean }): void {
    const { logger, metrics } = this.#deps;
    let count = 0;
    for (const { table, unreadable } of snapshot.tables()) {
      count += unreadable.size;
      const before = this.#known.get(table.name) ?? NONE;
      if (before === unreadable) continue;
      this.#known.set(table.name, unreadable);
      for (const { key, reason } of missingIn(before, unreadable)) {
        logger.error('failed to read state row; it is kept, but not used', { table: table.name, key, error: reason });
      }
      for (const { key } of isCommit ? missingIn(unreadable, before) : []) {
        logger.warn('unreadable state row replaced or deleted', {
          table: table.name,
          key,
          copy_in: DISCARDED_ROWS.name,
        });
      }
    }
    if (count > 0 || this.#count > 0) metrics.setGauge(STATE_METRICS.unreadableRows, count);
    this.#count = count;
  }
}

const missingIn = (others: Rows, rows: Rows): readonly UnreadableRow[] =>
  [...rows.values()].filter(({ key, value }) => others.get(key)?.value !== value).slice(0, MAX_LOGGED);
