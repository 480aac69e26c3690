import { hash } from 'node:crypto';
import type { StoredRow } from '../../change/commit.js';
import { packRow, unpackRow } from '../../change/row-envelope.js';
import { isKey, isLongKey, isTableName } from '../../table/table.js';
import { LONG_KEY_FORMAT, type LmdbStorage } from './lmdb-storage.js';

/** Begins the digest that stands for a key that LMDB cannot hold. The key then precedes the row, up to a NUL. */
const DIGEST_MARK = '#';

/** From this length on, lmdb-js does not escape the characters that it reads as separators. */
const UNESCAPED_LENGTH = 64;
const SEPARATORS = ['\u0001', '\u0002', '\u0003', '\u0004'];

export function storedKey(table: string, key: string): string {
  const id = `${table}/${key}`;
  const isMisread = id.length >= UNESCAPED_LENGTH && SEPARATORS.some((each) => key.includes(each));
  return isMisread || isLongKey(key) ? DIGEST_MARK + hash('sha256', id) : id;
}

/** Must run within a transaction. */
export function putRow({ meta, rows }: LmdbStorage, table: string, row: StoredRow): void {
  const stored = storedKey(table, row.key);
  const isDigest = stored.startsWith(DIGEST_MARK);
  if (isDigest) void meta.put('format', LONG_KEY_FORMAT);
  void rows.put(stored, isDigest ? `${table}/${row.key}\0${packRow(row)}` : packRow(row));
}

/** @returns `undefined` for an entry that belongs to no table */
export function parseRow(stored: unknown, value: string): (StoredRow & { readonly table: string }) | undefined {
  if (typeof stored !== 'string') return undefined;
  const end = stored.startsWith(DIGEST_MARK) ? value.indexOf('\0') : -1;
  const id = end < 0 ? stored : value.slice(0, end);
  const slash = id.indexOf('/');
  const [table, key] = [id.slice(0, slash), id.slice(slash + 1)];
  return slash >= 0 && isTableName(table) && isKey(key)
    ? { table, key, ...unpackRow(value.slice(end + 1)) }
    : undefined;
}
