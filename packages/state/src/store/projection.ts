import { EMPTY_IMAGE, type Commit, type Mutation, type StateImage, type StoredRow } from '../change/commit.js';
import type { EngineSink } from '../engine/state-engine.js';
import { stateError } from '../errors.js';
import { partsOf, runSync, runYielding, type Steps } from '../steps.js';
import { applyStored, type StoredChange } from '../table/stored-change.js';
import { undeclaredTable, type Table } from '../table/table.js';
import { TableData } from '../table/table-data.js';
import type { GroupDraft } from './group-draft.js';
import { rowId } from './state-draft.js';
import { StateSnapshot } from './state-snapshot.js';

/** Called after a {@link Projection} has changed. */
export interface ProjectionListener {
  /** @param changed - names of the changed tables, and ids of the changed rows */
  didCommit(commit: Commit, changed: ReadonlySet<string>): void;
  didReset(): void;
}

/**
 * The tables that result from applying a log; deterministic. Rows that cannot be decoded are quarantined. Only a row
 * that this server is not configured to read causes STATE_ROW_INVALID.
 */
export class Projection implements EngineSink {
  readonly #listener: ProjectionListener;
  readonly #declared: readonly Table[];
  /** Tables that were decoded in advance, keyed by their stored rows. */
  readonly #prepared = new WeakMap<readonly StoredRow[], TableData>();
  #tables: ReadonlyMap<string, TableData>;
  #snapshot: StateSnapshot;
  #expected: GroupDraft | undefined;

  constructor(tables: readonly Table[], listener: ProjectionListener) {
    this.#declared = tables;
    this.#listener = listener;
    const repeated = tables.map(({ name }) => name).find((name, at, names) => names.indexOf(name) < at);
    if (repeated !== undefined) throw new RangeError(`two tables have the same name, "${repeated}"`);
    this.#tables = runSync(this.#load(EMPTY_IMAGE));
    this.#snapshot = new StateSnapshot(EMPTY_IMAGE.index, this.#tables);
  }

  get tables(): ReadonlyMap<string, TableData> {
    return this.#tables;
  }

  get snapshot(): StateSnapshot {
    return this.#snapshot;
  }

  async prepare(image: StateImage): Promise<void> {
    const tables = await runYielding(this.#load(image));
    for (const [name, { rows }] of image.tables) this.#prepared.set(rows, tables.get(name) as TableData);
  }

  /**
   * Validates and prepares an external image.
   * @throws STATE_ROW_INVALID for an undecodable row that its source could read
   */
  async verify(image: StateImage): Promise<void> {
    await this.prepare(image);
    for (const [table, { rows }] of image.tables) {
      const { unreadable } = this.#prepared.get(rows) as TableData;
      if (unreadable.size === 0) continue;
      for (const { key, isUnreadable } of rows) {
        const reason = isUnreadable === true ? undefined : unreadable.get(key)?.reason;
        if (reason === undefined) continue;
        throw stateError({ code: 'STATE_ROW_INVALID', table, key }, `row ${key} of ${table} cannot be read: ${reason}`);
      }
    }
  }

  /** @throws STATE_ROW_INVALID without changing anything */
  reset(image: StateImage): void {
    this.#tables = runSync(this.#load(image));
    this.#snapshot = new StateSnapshot(image.index, this.#tables);
    this.#listener.didReset();
  }

  /** Announces a draft that will probably be committed, so that its tables need not be computed twice. */
  expect(draft: GroupDraft): void {
    this.#expected = draft;
  }

  /** @throws STATE_ROW_INVALID without changing anything */
  commit(commit: Commit): void {
    const { index, mutations } = commit;
    const after = this.#takeDraft(commit) ?? this.#changed(commit);
    const changed = new Set<string>();
    const tables = new Map(this.#tables);
    for (const { table, key } of mutations) {
      const data = after.get(table);
      if (data !== undefined) tables.set(table, data);
      changed.add(table).add(rowId(table, key));
    }
    this.#tables = tables;
    this.#snapshot = new StateSnapshot(index, tables);
    this.#listener.didCommit(commit, changed);
  }

  /** The tables of the announced draft, if the commit is that draft and still builds on the newest state. */
  #takeDraft({ index, mutations }: Commit): ReadonlyMap<string, TableData> | undefined {
    const expected = this.#expected;
    this.#expected = undefined;
    const isSame = expected?.mutations === mutations && expected.index === index && expected.base === this.#tables;
    return isSame ? expected.tables : undefined;
  }

  /** The tables that a commit changes, as they are after it. */
  #changed({ index, mutations }: Commit): ReadonlyMap<string, TableData> {
    const byTable = new Map<string, StoredChange[]>();
    for (const mutation of mutations) {
      const { table, key } = mutation;
      const changes = byTable.get(table) ?? [];
      byTable.set(table, changes);
      changes.push({ key, stored: storedBy(mutation, index) });
    }
    const tables = new Map<string, TableData>();
    for (const [name, changes] of byTable) {
      const data = this.#tables.get(name) ?? TableData.empty(undeclaredTable(name), index);
      tables.set(name, applyStored(data, changes, index));
    }
    return tables;
  }

  *#load(image: StateImage): Steps<ReadonlyMap<string, TableData>> {
    const names = new Set(this.#declared.map(({ name }) => name));
    const undeclared = [...image.tables.keys()].filter((name) => !names.has(name)).map(undeclaredTable);
    const tables = new Map<string, TableData>();
    for (const table of [...this.#declared, ...undeclared]) {
      const { index, rows } = image.tables.get(table.name) ?? { index: EMPTY_IMAGE.index, rows: [] };
      tables.set(table.name, this.#prepared.get(rows)?.at(index) ?? (yield* loadTable(table, index, rows)));
    }
    return tables;
  }
}

function* loadTable(table: Table, index: number, rows: readonly StoredRow[]): Steps<TableData> {
  let data = TableData.empty(table, index);
  for (const part of partsOf(rows)) {
    const changes = part.map((stored) => ({ key: stored.key, stored }));
    data = applyStored(data, changes, index);
    yield;
  }
  if (data.storedSize !== rows.length) throw repeated(table, rows);
  return data;
}

function repeated({ name }: Table, rows: readonly StoredRow[]) {
  const seen = new Set<string>();
  const key = rows.find((row) => seen.size === seen.add(row.key).size)?.key ?? '';
  return stateError({ code: 'STATE_ROW_INVALID', table: name, key }, `row ${key} of ${name} occurs twice`);
}

function storedBy(mutation: Mutation, index: number): StoredRow | undefined {
  if (mutation.op === 'delete') return undefined;
  const { key, value, createIndex } = mutation;
  return { key, value, createIndex: createIndex === 0 ? index : createIndex, modifyIndex: index };
}
