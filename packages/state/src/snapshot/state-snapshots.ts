import type { Writable } from 'node:stream';
import type { StateStore } from '../store/state-store.js';
import { readSnapshot } from './snapshot-reader.js';
import type { SnapshotOptions, SnapshotSummary } from './snapshot-summary.js';
import { writeSnapshot } from './snapshot-writer.js';

/**
 * Writes the whole state at one index to a stream, and ends the stream. The format is that of Nomad's snapshots, so that
 * Nomad's tools can verify and inspect them: a gzipped tar archive with the state, its description, and checksums.
 * Writes to the state continue meanwhile, and are not included.
 */
export async function saveState(
  store: Pick<StateStore, 'snapshot'>,
  out: Writable,
  options: SnapshotOptions = {},
): Promise<SnapshotSummary> {
  return writeSnapshot(store.snapshot(), out, options);
}

/**
 * Replaces the whole state by that of a snapshot, after the snapshot has been read to the end and verified. Rows keep
 * their indexes; the state gets an index above both.
 * @returns the new index
 * @throws STATE_SNAPSHOT_INVALID, STATE_ROW_INVALID if nothing was changed; and what a transaction throws
 */
export async function restoreState(
  store: Pick<StateStore, 'replace'>,
  input: AsyncIterable<Uint8Array>,
): Promise<number> {
  const { image } = await readSnapshot(input);
  return store.replace(image);
}

/** Reads a whole snapshot and verifies it. @throws STATE_SNAPSHOT_INVALID */
export async function inspectState(input: AsyncIterable<Uint8Array>): Promise<SnapshotSummary> {
  const { summary } = await readSnapshot(input);
  return summary;
}
