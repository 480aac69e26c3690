import type { NodeCredentials } from '@steppe/domain';
import { uploadDigestsOf } from '@steppe/domain/internal';
import { ALLOCATIONS, type StateReader } from '@steppe/state';
import { uploadKey, UPLOADS } from '@steppe/state/internal';
import { regionError } from '../errors.js';
import { requireNodeSecret } from '../nodes/node-secrets.js';
import { jobOfAllocation } from '../scheduling/job-rows.js';
import type { Upload } from './upload-rows.js';

/**
 * Returns an upload that the group of one of the node's allocations names. The allocation may be terminal, because
 * poststop tasks start then.
 * @throws NODE_SECRET_MISMATCH; UPLOAD_NOT_FOUND, which does not reveal whether others have the upload
 */
export function authorizeUploadRead(
  reader: StateReader,
  node: NodeCredentials,
  { allocId, digest }: { readonly allocId: string; readonly digest: string },
): Upload {
  requireNodeSecret(reader, node.id, node.secret);
  const allocation = reader.get(ALLOCATIONS, allocId);
  if (allocation?.nodeId !== node.id) throw regionError('UPLOAD_NOT_FOUND');
  const groups = jobOfAllocation(reader, allocation)?.taskGroups.filter(({ name }) => name === allocation.taskGroup);
  const row = reader.get(UPLOADS, uploadKey({ namespace: allocation.namespace, digest }));
  if (row === undefined || !uploadDigestsOf(groups ?? []).includes(digest)) throw regionError('UPLOAD_NOT_FOUND');
  return row;
}
