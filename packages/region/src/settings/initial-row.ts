import type { Clock, Logger, Timer } from '@steppe/runtime';
import type { Leadership, RowIndexes, StateReader, StateStore, Table } from '@steppe/state';
import { errorMessage } from '@steppe/values';

export interface InitialRowOptions<Row extends RowIndexes> {
  readonly table: Table<Row>;
  readonly key: string;
  readonly row: Row;
  /** What the row is, for the log, such as `scheduler configuration`. */
  readonly what: string;
}

export interface InitialRowDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Delay before a failed write is retried; the defaults apply meanwhile. */
const RETRY_MS = 5_000;

/** Creates a row from the configuration of a region's first leader. Later leaders keep it. */
export class InitialRow<Row extends RowIndexes> {
  readonly #options: InitialRowOptions<Row>;
  readonly #deps: InitialRowDeps;
  #unlisten: (() => void) | undefined;
  #retry: Timer | undefined;

  constructor(options: InitialRowOptions<Row>, deps: InitialRowDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  async start(): Promise<void> {
    this.#unlisten = this.#deps.leadership.onDidChange(() => void this.#create());
    await this.#create();
  }

  stop(): void {
    this.#unlisten?.();
    this.#retry?.cancel();
  }

  async #create(): Promise<void> {
    const { state, leadership, clock, logger } = this.#deps;
    const { table, key, row, what } = this.#options;
    this.#retry?.cancel();
    const isThere = (reader: StateReader): boolean => reader.get(table, key) !== undefined;
    if (!leadership.isLeader || isThere(state.snapshot())) return;
    try {
      await state.transact((tx) => {
        if (!isThere(tx)) tx.put(table, row);
      });
    } catch (error) {
      logger.warn(`failed to create ${what}`, { error: errorMessage(error) });
      this.#retry = clock.setTimer(RETRY_MS, () => void this.#create());
    }
  }
}
