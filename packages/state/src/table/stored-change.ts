import { errorMessage, isSteppeError } from '@steppe/values';
import type { StoredRow, UnreadableRow } from '../change/commit.js';
import { indexedRow, readRow, type RowIndexes, type Table } from './table.js';
import type { RowChange, TableData } from './table-data.js';

/** A change in its stored form; without `stored`, the row was deleted. */
export interface StoredChange {
  readonly key: string;
  readonly stored: StoredRow | undefined;
}

/**
 * Thrown by a codec if the row is intact but the server is misconfigured. Such a server must not continue without the
 * row.
 */
export class RowAccessError extends Error {
  override readonly name = 'RowAccessError';
}

/**
 * Decodes and applies changes. A row that cannot be decoded or indexed is kept as an unreadable one.
 * @throws STATE_ROW_INVALID only for a {@link RowAccessError}
 */
export function applyStored(data: TableData, changes: readonly StoredChange[], index: number): TableData {
  const decoded = changes.map(({ key, stored }) =>
    stored === undefined ? { key, row: undefined } : decode(data.table, stored),
  );
  try {
    return data.apply(decoded, index);
  } catch {
    // Finds the rows that violate an index. Old rows are removed first, because a row may take over another's unique
    // value.
    let result = data.apply(
      changes.map(({ key }) => ({ key, row: undefined })),
      index,
    );
    for (const [at, { stored }] of changes.entries()) {
      if (stored === undefined) continue;
      try {
        result = result.apply(decoded.slice(at, at + 1), index);
      } catch {
        result = result.apply([unreadable(data.table, stored, 'it conflicts with an index of its table')], index);
      }
    }
    return result;
  }
}

function decode(table: Table, stored: StoredRow): RowChange<RowIndexes> {
  const { key, value, createIndex, modifyIndex } = stored;
  try {
    const row = readRow(table, { key, value, createIndex, modifyIndex });
    // Codecs fill in absent fields, so even `{}` may decode.
    if (table.isBuiltIn === true && table.key(row) !== key)
      return unreadable(table, stored, 'it does not match its key');
    if (table.isComplete?.(row) === false) return unreadable(table, stored, 'it lacks required fields');
    return { key, row };
  } catch (error) {
    const cause = isSteppeError(error) ? error.cause : error;
    // By name, because the table may come from another copy of this package.
    if ((cause as Partial<Error> | undefined)?.name === 'RowAccessError') throw error;
    // The value of a field may be a secret.
    return unreadable(
      table,
      stored,
      cause === undefined ? 'it is not JSON' : errorMessage(cause).replace(/, got .*/s, ''),
    );
  }
}

function unreadable(table: Table, stored: StoredRow, reason: string): RowChange<RowIndexes> {
  const { key, value, createIndex, modifyIndex } = stored;
  const kept: UnreadableRow = Object.freeze({ table: table.name, key, value, createIndex, modifyIndex, reason });
  const placeholder = table.placeholder?.(kept);
  return { key, row: placeholder && indexedRow(table, placeholder, kept), unreadable: kept };
}
