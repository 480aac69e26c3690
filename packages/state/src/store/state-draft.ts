import { mutationBytes, type Mutation, type UnreadableRow } from '../change/commit.js';
import type { RangeOptions } from '../table/ordered-map.js';
import {
  indexedRow,
  prepareChange,
  prepareRow,
  readRow,
  undeclaredTable,
  type PreparedRow,
  type RowIndexes,
  type Table,
  type Unindexed,
} from '../table/table.js';
import { TableData, type RowChange } from '../table/table-data.js';
import { DISCARDED_ROWS } from './discarded-rows.js';
import { StateSnapshot, type StateReader } from './state-snapshot.js';

/** A running transaction. Its reads include its own writes. */
export interface StateTransaction extends StateReader {
  /**
   * The index that this transaction is expected to get. With etcd this is an estimate, which is too low if others use
   * the same cluster: use it for information, not as a key.
   */
  readonly index: number;
  /**
   * Adds or replaces a row. Its indexes are set here, whatever `row` contains. An unreadable row that is replaced or
   * deleted is copied to the table `discarded_rows`.
   * @throws STATE_KEY_INVALID, STATE_UNIQUE_VIOLATION
   */
  put<Row extends RowIndexes>(table: Table<Row>, row: Unindexed<Row>): void;
  /** Writes a row that `prepareRow` made before the transaction. @throws STATE_UNIQUE_VIOLATION */
  putPrepared<Row extends RowIndexes>(prepared: PreparedRow<Row>): void;
  /** @returns whether the row existed */
  delete(table: Table, key: string): boolean;
}

/** Identifies a row by table and key, neither of which contains a NUL. */
export const rowId = (table: string, key: string): string => `${table}\0${key}`;

/** The state as it would be after the transactions of a group, with the mutations to write. */
export class StateDraft implements StateTransaction {
  readonly index: number;
  readonly #tables: Map<string, TableData>;
  readonly #mutations = new Map<string, Mutation>();
  readonly #before: StateSnapshot;
  /** Writes that are not in the tables yet, by table and key: applying many rows together is faster. */
  readonly #pending = new Map<string, Map<string, RowChange<RowIndexes>>>();
  #snapshot: StateSnapshot;
  #bytes = 0;

  constructor(index: number, tables: ReadonlyMap<string, TableData>) {
    this.index = index;
    this.#tables = new Map(tables);
    this.#before = new StateSnapshot(index, tables);
    this.#snapshot = new StateSnapshot(index, this.#tables);
  }

  /** Returns a draft on top of this one, for the next transaction of the group. */
  next(): StateDraft {
    return new StateDraft(this.index, this.tables);
  }

  /** The tables with all writes applied. */
  get tables(): ReadonlyMap<string, TableData> {
    for (const name of this.#pending.keys()) this.#settle(name);
    return this.#tables;
  }

  get mutations(): readonly Mutation[] {
    return [...this.#mutations.values()];
  }

  get bytes(): number {
    return this.#bytes;
  }

  put<Row extends RowIndexes>(table: Table<Row>, row: Unindexed<Row>): void {
    // The store's own declaration determines the stored form.
    this.putPrepared(prepareChange(this.#snapshot.declaration(table), row, (key) => this.get(table, key)));
  }

  putPrepared<Row extends RowIndexes>({ table, key, value, content }: PreparedRow<Row>): void {
    const id = rowId(table.name, key);
    const earlier = this.#mutations.get(id);
    const existing = this.#discard(table, key) ?? this.get(table, key);
    // A row created in this transaction is still new. A row deleted in it is created again.
    const createIndex = earlier?.op === 'put' ? earlier.createIndex : (existing?.createIndex ?? 0);
    const indexes = { createIndex: createIndex === 0 ? this.index : createIndex, modifyIndex: this.index };
    // The transaction may run again and then needs the content as it was. `assign` is faster than a spread.
    const copied = Object.assign({}, content);
    this.#apply(table, key, indexedRow(table, copied, indexes));
    this.#record(id, { op: 'put', table: table.name, key, value, createIndex });
  }

  delete(table: Table, key: string): boolean {
    if ((this.#discard(table, key) ?? this.get(table, key)) === undefined) return false;
    const id = rowId(table.name, key);
    this.#apply(table, key, undefined);
    // A row that did not exist before leaves no trace.
    if ((this.#before.get(table, key) ?? this.#before.unreadable(table).get(key)) === undefined)
      this.#record(id, undefined);
    else this.#record(id, { op: 'delete', table: table.name, key });
    return true;
  }

  tableIndex(table: Table): number {
    return this.#settled(table).tableIndex(table);
  }

  get<Row extends RowIndexes>(table: Table<Row>, key: string): Row | undefined {
    const change = this.#pending.get(table.name)?.get(key);
    return change === undefined ? this.#snapshot.get(table, key) : (change.row as Row | undefined);
  }

  rows<Row extends RowIndexes>(table: Table<Row>): readonly Row[] {
    return this.#settled(table).rows(table);
  }

  range<Row extends RowIndexes>(table: Table<Row>, range?: RangeOptions): Iterable<Row> {
    return this.#settled(table).range(table, range);
  }

  find<Row extends RowIndexes>(table: Table<Row>, index: string, value: string): Iterable<Row> {
    return this.#settled(table).find(table, index, value);
  }

  ordered<Row extends RowIndexes>(table: Table<Row>, index: string, range?: RangeOptions): Iterable<Row> {
    return this.#settled(table).ordered(table, index, range);
  }

  count(table: Table): number {
    return this.#settled(table).count(table);
  }

  unreadable(table: Table): ReadonlyMap<string, UnreadableRow> {
    const known = this.#snapshot.unreadable(table);
    return known.size === 0 ? known : this.#settled(table).unreadable(table);
  }

  repairIndex(): number {
    return this.#tables.get(DISCARDED_ROWS.name)?.index ?? 0;
  }

  /** Copies an unreadable row that is about to be overwritten or deleted. @returns the row, if it is unreadable */
  #discard(table: Table, key: string): UnreadableRow | undefined {
    const row = this.unreadable(table).get(key);
    if (row === undefined) return undefined;
    const { name } = DISCARDED_ROWS;
    const { key: copy, value } = prepareRow(DISCARDED_ROWS, { row });
    // Stores do not declare this table.
    const data = this.#tables.get(name) ?? TableData.empty(undeclaredTable(name), this.index);
    const stored = readRow(data.table, { key: copy, value, createIndex: this.index, modifyIndex: this.index });
    this.#tables.set(name, data.apply([{ key: copy, row: stored }], this.index));
    this.#record(rowId(name, copy), { op: 'put', table: name, key: copy, value, createIndex: 0 });
    return row;
  }

  #record(id: string, mutation: Mutation | undefined): void {
    const replaced = this.#mutations.get(id);
    this.#bytes += (mutation ? mutationBytes(mutation) : 0) - (replaced ? mutationBytes(replaced) : 0);
    if (mutation === undefined) this.#mutations.delete(id);
    else this.#mutations.set(id, mutation);
  }

  #apply<Row extends RowIndexes>(table: Table<Row>, key: string, row: RowIndexes | undefined): void {
    let changes = this.#pending.get(table.name);
    if (changes === undefined) this.#pending.set(table.name, (changes = new Map()));
    changes.set(key, { key, row });
    // Checked eagerly, so that the write itself throws on a unique violation.
    if (Object.values(table.indexes).some(({ unique }) => unique === true)) this.#settle(table.name);
  }

  #settled<Row extends RowIndexes>(table: Table<Row>): StateSnapshot {
    this.#settle(table.name);
    return this.#snapshot;
  }

  #settle(name: string): void {
    const changes = this.#pending.get(name);
    if (changes === undefined) return;
    this.#pending.delete(name);
    const data = this.#tables.get(name) as TableData;
    this.#tables.set(name, data.apply([...changes.values()], this.index));
    // Earlier lazy reads continue on the old snapshot.
    this.#snapshot = new StateSnapshot(this.index, this.#tables);
  }
}
