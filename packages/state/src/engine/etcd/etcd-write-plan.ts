import type { Random } from '@steppe/runtime';
import type { Mutation, StateImage, StoredRow } from '../../change/commit.js';
import { packRow } from '../../change/row-envelope.js';
import { stateError } from '../../errors.js';
import { isLongKey } from '../../table/table.js';
import type { BlobChanges, EtcdBlobs } from './etcd-blobs.js';
import { changeBytes, REQUEST_BYTES, type Change } from './etcd-requests.js';

/** The writes of one commit. */
export interface WritePlan extends BlobChanges {
  /** Written before the commit, in any number of requests. */
  readonly staged: Iterable<Change>;
  /** Written with the head, in one request. */
  readonly changes: readonly Change[];
  /** Size of the commit, or of a row of the image, if it needs format 2 for a blob or a long key. */
  readonly oversizedBytes: number | undefined;
}

interface PlanDeps {
  readonly blobs: EtcdBlobs;
  readonly random: Random;
}

/** Upper bound on the length of a reference to a blob. */
const REFERENCE_BYTES = 48;
/** Maximum number of blobs that one commit deletes. The next commits delete the rest. */
const MAX_DELETIONS = 1_024;

/**
 * Moves the largest rows into blobs until the commit fits into one request.
 * @param prefix - the prefix of the rows' keys
 * @throws STATE_TRANSACTION_TOO_LARGE if its keys alone do not fit
 */
export function planCommit(mutations: readonly Mutation[], prefix: string, { blobs, random }: PlanDeps): WritePlan {
  const writes = mutations.map((mutation): { readonly key: string; value: string | undefined; id?: string } => ({
    key: `${prefix}${mutation.table}/${mutation.key}`,
    value: mutation.op === 'put' ? packRow({ ...mutation, modifyIndex: 0 }) : undefined,
  }));
  const toChange = ({ key, value }: (typeof writes)[number]): Change =>
    value === undefined ? { deleteRange: { key } } : { put: { key, value } };
  // The new blobs are unreferenced too, so this comes first.
  const garbage = blobs.garbage(writes.map(({ key }) => key));
  const size = writes.reduce((sum, write) => sum + changeBytes(toChange(write)), 0);
  let bytes = size;
  const largest =
    bytes > REQUEST_BYTES ? writes.toSorted((a, b) => (b.value?.length ?? 0) - (a.value?.length ?? 0)) : [];
  const staged: Change[] = [];
  for (const write of largest) {
    const { value = '' } = write;
    if (bytes <= REQUEST_BYTES || value.length <= REFERENCE_BYTES) break;
    write.id = random.uuid();
    const { reference, chunks } = blobs.create(write.id, value);
    write.value = reference;
    staged.push(...chunks);
    bytes -= Buffer.byteLength(value) - reference.length;
  }
  if (bytes > REQUEST_BYTES) {
    throw stateError(
      { code: 'STATE_TRANSACTION_TOO_LARGE', size: bytes, limit: REQUEST_BYTES, unit: 'bytes' },
      `the keys of a transaction take ${bytes} bytes, which exceeds the limit of ${REQUEST_BYTES} per commit; split it`,
    );
  }
  const deleted = fittingDeletions(garbage, REQUEST_BYTES - bytes, blobs);
  return {
    staged,
    changes: [...writes.map(toChange), ...deleted.map((id) => blobs.deletion(id))],
    rows: writes.map(({ key, id }) => [key, id]),
    deleted,
    oversizedBytes: staged.length > 0 || mutations.some(({ key }) => isLongKey(key)) ? size : undefined,
  };
}

/**
 * Stages all rows of an image.
 * @param prefix - the prefix of a generation that is not in use
 */
export function planReplacement(
  image: StateImage,
  prefix: string,
  { blobs, random }: PlanDeps,
): Omit<WritePlan, 'rows'> {
  function* stageRows(): Generator<Change> {
    for (const [table, { rows }] of image.tables) {
      for (const row of rows) {
        const blob = needsBlob(row) ? blobs.create(random.uuid(), packRow(row)) : undefined;
        yield* blob?.chunks ?? [];
        yield { put: { key: `${prefix}${table}/${row.key}`, value: blob?.reference ?? packRow(row) } };
      }
    }
  }
  const [oversized] = [...image.tables.values()].flatMap(
    ({ rows }) => rows.find((row) => needsBlob(row) || isLongKey(row.key)) ?? [],
  );
  const deleted = fittingDeletions(blobs.garbage(), REQUEST_BYTES, blobs);
  return {
    staged: stageRows(),
    changes: deleted.map((id) => blobs.deletion(id)),
    deleted,
    oversizedBytes: oversized && Buffer.byteLength(oversized.value),
  };
}

/** A character takes at most three bytes, so most rows need not be measured. */
const needsBlob = ({ value }: StoredRow): boolean =>
  3 * value.length > REQUEST_BYTES && Buffer.byteLength(value) > REQUEST_BYTES;

function fittingDeletions(ids: readonly string[], freeBytes: number, blobs: EtcdBlobs): readonly string[] {
  let bytes = 0;
  return ids.slice(0, MAX_DELETIONS).filter((id) => (bytes += changeBytes(blobs.deletion(id))) <= freeBytes);
}
