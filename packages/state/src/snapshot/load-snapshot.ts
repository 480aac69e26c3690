import type { Secret } from '@steppe/values';
import { Projection } from '../store/projection.js';
import type { StateReader } from '../store/state-snapshot.js';
import { StoredNames } from '../store/stored-names.js';
import { BUILT_IN_TABLES } from '../tables/built-in-tables.js';
import { protectedSigningKeys } from '../tables/protected-signing-keys.js';
import { SIGNING_KEYS } from '../tables/signing-keys.js';
import { readSnapshot } from './snapshot-reader.js';
import type { SnapshotSummary } from './snapshot-summary.js';

/**
 * Decodes a snapshot as a restore into servers with this state secret would.
 * @throws STATE_SNAPSHOT_INVALID, STATE_ROW_INVALID
 */
export async function loadSnapshot(
  input: AsyncIterable<Uint8Array>,
  secret: Secret | undefined,
): Promise<{ readonly summary: SnapshotSummary; readonly state: StateReader }> {
  const { image: stored, summary } = await readSnapshot(input);
  const keys = secret === undefined ? SIGNING_KEYS : protectedSigningKeys(secret);
  const tables = BUILT_IN_TABLES.map((table) => (table.name === keys.name ? keys : table));
  const projection = new Projection(tables, { didCommit: () => undefined, didReset: () => undefined });
  const image = new StoredNames(tables).fromSnapshot(stored);
  await projection.verify(image);
  projection.reset(image);
  return { summary, state: projection.snapshot };
}
