import type { NodeCredentials } from '@steppe/domain';
import { uploadDigestsOf } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { ALLOC_TOMBSTONES, ALLOCATIONS, uploadKey, UPLOADS } from '@steppe/state/internal';
import { regionError } from '../errors.js';
import { requireNodeSecret } from '../nodes/node-secrets.js';
import { jobOfAllocation } from '../scheduling/job-rows.js';
import type { Upload } from './upload-rows.js';

/**
 * Returns an upload that the group of one of the node's allocations names. The allocation may be terminal or purged,
 * because poststop tasks start then.
 * @throws NODE_SECRET_MISMATCH; UPLOAD_NOT_FOUND, which does not reveal whether others have the upload
 */
export function authorizeUploadRead(
  reader: StateReader,
  node: NodeCredentials,
  { allocId, digest }: { readonly allocId: string; readonly digest: string },
): Upload {
  requireNodeSecret(reader, node.id, node.secret);
  const row = readableKeys(reader, node.id, allocId)
    .map((key) => reader.get(UPLOADS, key))
    .find((each) => each?.digest === digest);
  if (row === undefined) throw regionError('UPLOAD_NOT_FOUND');
  return row;
}

function readableKeys(reader: StateReader, nodeId: string, allocId: string): readonly string[] {
  const allocation = reader.get(ALLOCATIONS, allocId);
  if (allocation?.nodeId !== nodeId) {
    const tombstone = reader.get(ALLOC_TOMBSTONES, allocId);
    return tombstone?.nodeId === nodeId ? (tombstone.uploads ?? []) : [];
  }
  const groups = jobOfAllocation(reader, allocation)?.taskGroups.filter(({ name }) => name === allocation.taskGroup);
  return uploadDigestsOf(groups ?? []).map((digest) => uploadKey({ namespace: allocation.namespace, digest }));
}
