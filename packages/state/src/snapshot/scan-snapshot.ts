import type { Secret } from '@steppe/values';
import { hash } from 'node:crypto';
import type { StateImage, StoredRow } from '../change/commit.js';
import { stateError } from '../errors.js';
import { Projection } from '../store/projection.js';
import type { StateReader } from '../store/state-snapshot.js';
import { StoredNames } from '../store/stored-names.js';
import type { TableData } from '../table/table-data.js';
import { BUILT_IN_TABLES } from '../tables/built-in-tables.js';
import { protectedSigningKeys } from '../tables/protected-signing-keys.js';
import { SIGNING_KEYS } from '../tables/signing-keys.js';
import { readSnapshot } from './snapshot-reader.js';
import type { SnapshotSummary } from './snapshot-summary.js';

/**
 * Decodes a snapshot as a restore into servers with this state secret would, but holds only one batch of rows at a
 * time.
 * @param visit - receives each batch as a state of its own, before the checksum of the snapshot has been verified
 * @throws STATE_SNAPSHOT_INVALID, STATE_ROW_INVALID
 */
export async function scanSnapshot(
  input: AsyncIterable<Uint8Array>,
  secret: Secret | undefined,
  visit: (batch: StateReader) => void,
): Promise<SnapshotSummary> {
  const keys = secret === undefined ? SIGNING_KEYS : protectedSigningKeys(secret);
  const tables = BUILT_IN_TABLES.map((table) => (table.name === keys.name ? keys : table));
  const names = new StoredNames(tables);
  let seen = new Map<string, Set<string>>();
  const check = async (stored: StateImage): Promise<void> => {
    const image = names.fromSnapshot(stored);
    const projection = new Projection(tables, { didCommit: () => undefined, didReset: () => undefined });
    await projection.verify(image);
    projection.reset(image);
    // The rows of a table are adjacent, so the digests of a table that has ended are dropped.
    const present = [...image.tables].filter(([, { rows }]) => rows.length > 0);
    seen = new Map(
      present.map(([name, { rows }]) => [
        name,
        requireUnique(projection.tables.get(name) as TableData, rows, seen.get(name) ?? new Set()),
      ]),
    );
    visit(projection.snapshot);
  };
  const { image: rest, summary } = await readSnapshot(input, check);
  await check(rest);
  return summary;
}

/**
 * Checks the keys and unique index values of a batch against the digests of earlier batches, and adds its own.
 * @throws STATE_ROW_INVALID
 */
function requireUnique(data: TableData, rows: readonly StoredRow[], digests: Set<string>): Set<string> {
  const { name: table, indexes } = data.table;
  const unique = Object.entries(indexes).filter(([, index]) => index.unique === true);
  const isRepeated = (text: string): boolean => digests.size === digests.add(hash('sha256', text, 'binary')).size;
  for (const { key, isUnreadable } of rows) {
    const invalid = (problem: string): Error =>
      stateError({ code: 'STATE_ROW_INVALID', table, key }, `row ${key} of ${table} ${problem}`);
    if (isRepeated(`\0${key}`)) throw invalid('occurs twice');
    const row = isUnreadable === true ? undefined : data.get(key);
    if (row === undefined) continue;
    for (const [name, index] of unique) {
      if ([index.values(row) ?? []].flat().some((value) => isRepeated(`${name}\0${value}`)))
        throw invalid('cannot be read: it conflicts with an index of its table');
    }
  }
  return digests;
}
