import type { Clock, Logger } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';
import type { Leadership, RowIndexes, StateReader, StateStore, Table } from '@steppe/state';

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
const RETRY = { baseMs: 5_000, maxMs: 5_000 };

/** Creates a row from the configuration of a region's first leader. Later leaders keep it. */
export class InitialRow<Row extends RowIndexes> {
  readonly #duty: Duty;

  constructor({ table, key, row, what }: InitialRowOptions<Row>, deps: InitialRowDeps) {
    const { state, leadership } = deps;
    const isThere = (reader: StateReader): boolean => reader.get(table, key) !== undefined;
    const round = async () => {
      if (!isThere(state.snapshot())) await state.transact((tx) => void (isThere(tx) || tx.put(table, row)));
    };
    this.#duty = new Duty({ task: `create ${what}`, retry: RETRY, whileLeading: leadership, round }, deps);
  }

  /** A leader has made its first attempt by then. */
  async start(): Promise<void> {
    this.#duty.start();
    await this.#duty.attempted();
  }

  stop(): void {
    void this.#duty.stop();
  }
}
