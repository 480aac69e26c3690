import type { UnreadableRow } from '../change/commit.js';
import { stateError } from '../errors.js';
import { OrderedMap, type RangeOptions } from './ordered-map.js';
import { SecondaryIndex, type IndexChanges } from './secondary-index.js';
import type { RowIndexes, Table, TableIndex } from './table.js';

/** A row's new content; `undefined` if it was deleted. */
export interface RowChange<Row> {
  readonly key: string;
  readonly row: Row | undefined;
  /** The stored row if it cannot be read. `row` is then its placeholder, if any. */
  readonly unreadable?: UnreadableRow;
}

type UnreadableRows = ReadonlyMap<string, UnreadableRow>;

const NONE: UnreadableRows = new Map();

/** The rows of smaller changes are found as quickly in the tree, and those of larger ones would take too much memory. */
const REMEMBERED = { min: 8, max: 1_024 };

let revisions = 0;

/** The rows of one table at one index, with their secondary indexes. Immutable. */
export class TableData<Row extends RowIndexes = RowIndexes> {
  readonly table: Table<Row>;
  /** Index of the newest commit that changed the table. */
  readonly index: number;
  /** Unique to this instance. */
  readonly revision = (revisions += 1);
  /** Stored rows that cannot be decoded, by key. */
  readonly unreadable: UnreadableRows;
  readonly #rows: OrderedMap<Row>;
  readonly #indexes: ReadonlyMap<string, SecondaryIndex<Row>>;
  #all: readonly Row[] | undefined;
  /** The rows of the change that has led to or from this state, which each listener looks up; `null` if absent. */
  #changed: ReadonlyMap<string, Row | null> | undefined;

  private constructor(
    table: Table<Row>,
    index: number,
    rows: OrderedMap<Row>,
    indexes: ReadonlyMap<string, SecondaryIndex<Row>>,
    unreadable: UnreadableRows = NONE,
  ) {
    this.unreadable = unreadable;
    this.table = table;
    this.index = index;
    this.#rows = rows;
    this.#indexes = indexes;
  }

  static empty<Row extends RowIndexes>(table: Table<Row>, index: number): TableData<Row> {
    const indexes = new Map(
      Object.entries(table.indexes).map(([name, { unique = false }]) => [name, new SecondaryIndex<Row>(unique)]),
    );
    return new TableData(table, index, OrderedMap.empty<Row>(), indexes);
  }

  get size(): number {
    return this.#rows.size;
  }

  /** Number of rows in the storage, readable or not. */
  get storedSize(): number {
    return this.size + [...this.unreadable.keys()].filter((key) => this.get(key) === undefined).length;
  }

  get(key: string): Row | undefined {
    const changed = this.#changed?.get(key);
    return changed === undefined ? this.#rows.get(key) : (changed ?? undefined);
  }

  /** All rows in key order; the same frozen array each time. */
  all(): readonly Row[] {
    this.#all ??= Object.freeze(Array.from(this.entries(), ([, row]) => row));
    return this.#all;
  }

  entries(range?: RangeOptions): Generator<[string, Row]> {
    return this.#rows.entries(range);
  }

  /** Rows by their positions in a secondary index. */
  ordered(name: string, range?: RangeOptions): Generator<Row> {
    return this.#index(name).ordered(range);
  }

  /** Rows whose value in a secondary index is exactly `value`, by primary key. */
  find(name: string, value: string): Generator<Row> {
    return this.#index(name).find(value);
  }

  /** Returns the table with `changes` applied, in which no key may occur twice. @throws STATE_UNIQUE_VIOLATION */
  apply(changes: readonly RowChange<Row>[], index: number): TableData<Row> {
    const rows = this.#rows.change((set, remove) => {
      for (const { key, row } of changes) {
        if (row === undefined) remove(key);
        else set(key, row);
      }
    });
    const indexes = new Map<string, SecondaryIndex<Row>>();
    const before = this.#indexes.size === 0 ? [] : changes.map(({ key }) => this.#rows.get(key));
    for (const [name, entries] of this.#indexes) {
      const definition = this.#definition(name);
      const changed = indexChanges(definition, changes, before);
      if (definition.unique === true) this.#assertUnique(name, changed, before);
      indexes.set(name, entries.apply(changed));
    }
    const next = new TableData(this.table, index, rows, indexes, this.#unreadableAfter(changes));
    if (before.length >= REMEMBERED.min && before.length <= REMEMBERED.max) {
      this.#changed = new Map(changes.map(({ key }, at) => [key, before[at] ?? null]));
      next.#changed = new Map(changes.map(({ key, row }) => [key, row ?? null]));
    }
    return next;
  }

  /** The same rows with another table index. */
  at(index: number): TableData<Row> {
    return index === this.index ? this : new TableData(this.table, index, this.#rows, this.#indexes, this.unreadable);
  }

  #unreadableAfter(changes: readonly RowChange<Row>[]): UnreadableRows {
    const before = this.unreadable;
    if (!changes.some(({ key, unreadable }) => unreadable !== undefined || before.has(key))) return before;
    const after = new Map(before);
    for (const { key, unreadable } of changes) {
      if (unreadable === undefined) after.delete(key);
      else after.set(key, unreadable);
    }
    return after;
  }

  /** @param replaced - rows that give up their values */
  #assertUnique(name: string, changed: IndexChanges<Row>, replaced: readonly (Row | undefined)[]): void {
    const leaving = new Set(replaced);
    for (const [value, rows] of changed) {
      const staying = [...this.find(name, value)].filter((row) => !leaving.has(row));
      const coming = [...rows.values()].filter((row) => row !== undefined);
      if (staying.length + coming.length <= 1) continue;
      throw stateError(
        { code: 'STATE_UNIQUE_VIOLATION', table: this.table.name, index: name, value },
        `another row of ${this.table.name} has the ${name} ${JSON.stringify(value)}`,
      );
    }
  }

  #definition(name: string): TableIndex<Row> {
    const definition = Object.hasOwn(this.table.indexes, name) ? this.table.indexes[name] : undefined;
    if (definition === undefined) throw new RangeError(`table ${this.table.name} has no index ${name}`);
    return definition;
  }

  #index(name: string): SecondaryIndex<Row> {
    this.#definition(name);
    return this.#indexes.get(name) as SecondaryIndex<Row>;
  }
}

/** @param before - for each change, the row that it replaces */
function indexChanges<Row>(
  definition: TableIndex<Row>,
  changes: readonly RowChange<Row>[],
  before: readonly (Row | undefined)[],
): IndexChanges<Row> {
  const byValue = new Map<string, Map<string, Row | undefined>>();
  const note = (values: string | readonly string[] | undefined, key: string, row: Row | undefined): void => {
    if (typeof values !== 'string') {
      for (const value of values ?? []) note(value, key, row);
      return;
    }
    const rows = byValue.get(values);
    if (rows === undefined) byValue.set(values, new Map<string, Row | undefined>().set(key, row));
    else rows.set(key, row);
  };
  for (const [at, { key, row }] of changes.entries()) {
    const old = before[at];
    const values = row === undefined ? undefined : definition.values(row);
    const oldValues = old === undefined ? undefined : definition.values(old);
    if (oldValues !== values) note(oldValues, key, undefined);
    note(values, key, row);
  }
  return byValue;
}
