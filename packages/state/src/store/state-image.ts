import type { StateImage, StoredRow, TableImage } from '../change/commit.js';
import type { Table } from '../table/table.js';
import type { TableData } from '../table/table-data.js';
import type { StateSnapshot } from './state-snapshot.js';

/** Some rows of one table. */
export interface ImagePiece extends TableImage {
  readonly table: string;
}

export interface PiecesOptions {
  /** Tables to include; default: all. */
  readonly tables?: readonly Table[];
  /** Maximum number of rows per piece; default: all rows of the table. */
  readonly rows?: number;
}

/** A table's rows in their stored form, by key, then the unreadable ones; read lazily. */
export function* storedRows(data: TableData): Generator<StoredRow> {
  for (const [key, row] of data.entries()) {
    if (data.unreadable.has(key)) continue;
    const { createIndex, modifyIndex, ...content } = row;
    yield { key, value: data.table.codec.encode(content), createIndex, modifyIndex };
  }
  for (const { key, value, createIndex, modifyIndex } of data.unreadable.values()) {
    yield { key, value, createIndex, modifyIndex, isUnreadable: true };
  }
}

/**
 * A state in its stored form, piece by piece. Each piece is created on request, because creating them all at once takes
 * long for a large state. Every table has at least one piece, even without rows.
 */
export function* imagePieces(
  snapshot: StateSnapshot,
  { tables, rows: most = Number.POSITIVE_INFINITY }: PiecesOptions = {},
): Generator<ImagePiece> {
  const names = tables === undefined ? undefined : new Set(tables.map(({ name }) => name));
  for (const data of snapshot.tables()) {
    const table = data.table.name;
    if (names?.has(table) === false) continue;
    let rows: StoredRow[] = [];
    for (const row of storedRows(data)) {
      if (rows.length === most) {
        yield { table, index: data.index, rows };
        rows = [];
      }
      rows.push(row);
    }
    yield { table, index: data.index, rows };
  }
}

/** Assembles a state from its pieces. @param index - index of the state */
export function imageOf(index: number, pieces: Iterable<ImagePiece>): StateImage {
  const tables = new Map<string, { readonly index: number; readonly rows: StoredRow[] }>();
  for (const { table, index: tableIndex, rows } of pieces) {
    const known = tables.get(table);
    if (known === undefined) tables.set(table, { index: tableIndex, rows: [...rows] });
    else for (const row of rows) known.rows.push(row);
  }
  return { index, tables };
}
