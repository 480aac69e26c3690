import type { UnreadableRow } from '../change/commit.js';
import type { RangeOptions } from '../table/ordered-map.js';
import { isSameTable, type RowIndexes, type Table } from '../table/table.js';
import type { TableData } from '../table/table-data.js';
import { DISCARDED_ROWS } from './discarded-rows.js';

/** Reads an unchanging state. Rows are frozen. */
export interface StateReader {
  /** Index of the newest commit in it. */
  readonly index: number;
  /** Index of the newest commit that changed a table. */
  tableIndex(table: Table): number;
  get<Row extends RowIndexes>(table: Table<Row>, key: string): Row | undefined;
  /** All rows in key order; the same array until a row changes. */
  rows<Row extends RowIndexes>(table: Table<Row>): readonly Row[];
  /** Rows by key; read lazily. */
  range<Row extends RowIndexes>(table: Table<Row>, range?: RangeOptions): Iterable<Row>;
  /** Rows with exactly this value in a secondary index, by key. */
  find<Row extends RowIndexes>(table: Table<Row>, index: string, value: string): Iterable<Row>;
  /** Rows ordered by the values of a secondary index, then by key. Prefix and start refer to positions in the index. */
  ordered<Row extends RowIndexes>(table: Table<Row>, index: string, range?: RangeOptions): Iterable<Row>;
  count(table: Table): number;
  /** Stored rows that cannot be decoded, by key. The other methods omit them, or return their placeholders. */
  unreadable(table: Table): ReadonlyMap<string, UnreadableRow>;
  /** Index of the last write that replaced or deleted an unreadable row; 0 if there was none. */
  repairIndex(): number;
}

/** The tables at one index. Immutable, and free to take. */
export class StateSnapshot implements StateReader {
  readonly index: number;
  readonly #tables: ReadonlyMap<string, TableData>;

  constructor(index: number, tables: ReadonlyMap<string, TableData>) {
    this.index = index;
    this.#tables = tables;
  }

  tableIndex(table: Table): number {
    return this.#data(table).index;
  }

  /**
   * Changes whenever the table does, and is never reused in this process. Unlike {@link tableIndex}, it also changes
   * when the whole state is replaced.
   */
  revision(table: Table): number {
    return this.#data(table).revision;
  }

  get<Row extends RowIndexes>(table: Table<Row>, key: string): Row | undefined {
    return this.#data(table).get(key);
  }

  rows<Row extends RowIndexes>(table: Table<Row>): readonly Row[] {
    return this.#data(table).all();
  }

  *range<Row extends RowIndexes>(table: Table<Row>, range?: RangeOptions): Iterable<Row> {
    for (const [, row] of this.#data(table).entries(range)) yield row;
  }

  find<Row extends RowIndexes>(table: Table<Row>, index: string, value: string): Iterable<Row> {
    return this.#data(table).find(index, value);
  }

  ordered<Row extends RowIndexes>(table: Table<Row>, index: string, range?: RangeOptions): Iterable<Row> {
    return this.#data(table).ordered(index, range);
  }

  count(table: Table): number {
    return this.#data(table).size;
  }

  unreadable(table: Table): ReadonlyMap<string, UnreadableRow> {
    return this.#data(table).unreadable;
  }

  repairIndex(): number {
    return this.#tables.get(DISCARDED_ROWS.name)?.index ?? 0;
  }

  /** The declaration of a table that the store was given. */
  declaration<Row extends RowIndexes>(table: Table<Row>): Table<Row> {
    return this.#data(table).table;
  }

  /** All tables, including those that only the storage knows. */
  tables(): Iterable<TableData> {
    return this.#tables.values();
  }

  #data<Row extends RowIndexes>(table: Table<Row>): TableData<Row> {
    const data = this.#tables.get(table.name);
    if (data === undefined || !isSameTable(data.table, table)) {
      throw new RangeError(`table ${table.name} is not declared in this store`);
    }
    return data as unknown as TableData<Row>;
  }
}
