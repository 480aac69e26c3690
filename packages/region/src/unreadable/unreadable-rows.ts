import type { JobKey } from '@steppe/domain';
import {
  JOB_VERSIONS,
  JOBS,
  type Indexed,
  type StateReader,
  type StateSnapshot,
  type StateStore,
  type Table,
  type UnreadableRow,
} from '@steppe/state';
import { jobKey, jobVersionKey } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { regionError, type RegionError } from '../errors.js';

export const isUnreadable = (reader: StateReader, table: Table, key: string): boolean =>
  reader.unreadable(table).has(key);

export const unreadableIn = (reader: StateReader, table: Table): readonly UnreadableRow[] => [
  ...reader.unreadable(table).values(),
];

/** Whether a job, or its current version, cannot be decoded. */
export function isJobUnreadable(reader: StateReader, key: JobKey): boolean {
  const version = reader.get(JOBS, jobKey(key))?.version;
  if (version === undefined) return isUnreadable(reader, JOBS, jobKey(key));
  return isUnreadable(reader, JOB_VERSIONS, jobVersionKey(key, version));
}

export const rowUnreadable = (table: string, key: string): RegionError => regionError('ROW_UNREADABLE', table, key);

/** @throws ROW_UNREADABLE */
export function requireReadable(reader: StateReader, table: Table, key: string): void {
  if (isUnreadable(reader, table, key)) throw rowUnreadable(table.name, key);
}

/** The stored rows that this server cannot decode. */
export const unreadableRows = (snapshot: StateSnapshot): readonly UnreadableRow[] =>
  [...snapshot.tables()].flatMap(({ unreadable }) => [...unreadable.values()]);

/**
 * Deletes an unreadable row, of which the state keeps a copy. An allocation gets no tombstone, so its node keeps the data.
 * @throws ROW_REQUEST_REFUSED, and what a transaction throws
 */
export function discardUnreadableRow(state: StateStore, name: string, key: string): Promise<Indexed<void>> {
  const table = [...state.snapshot().tables()].find((data) => data.table.name === name)?.table;
  return state.transact((tx) => {
    if (table === undefined || !isUnreadable(tx, table, key)) {
      throw regionError('ROW_REQUEST_REFUSED', `table ${goQuote(name)} has no unreadable row ${goQuote(key)}`);
    }
    const version = name === JOB_VERSIONS.name ? tx.get(JOB_VERSIONS, key) : undefined;
    if (version !== undefined && tx.get(JOBS, jobKey(version))?.version === version.version) {
      throw regionError(
        'ROW_REQUEST_REFUSED',
        'this is the current version of its job: submit or purge the job instead',
      );
    }
    tx.delete(table, key);
  });
}
