import type { Job, JobKey } from '@steppe/domain';
import type { ApiRequest } from '@steppe/http';
import { namespaceOf } from '@steppe/http';
import { readJob, regionError } from '@steppe/region';
import type { StateSnapshot } from '@steppe/state';

/** The job in the path of a request. */
export const keyOf = ({ path, query }: Pick<ApiRequest, 'path' | 'query'>): JobKey => ({
  namespace: namespaceOf(query),
  id: path['id'] ?? '',
});

/** @throws JOB_NOT_FOUND */
export function jobIn(snapshot: StateSnapshot, request: ApiRequest): Job {
  const job = readJob(snapshot, keyOf(request));
  if (job === undefined) throw regionError('JOB_NOT_FOUND');
  return job;
}
