import type { Job } from '@steppe/domain';
import type { ApiRequest } from '@steppe/http';
import { readJob } from '@steppe/region';
import { regionError } from '@steppe/region/internal';
import type { StateSnapshot } from '@steppe/state';
import { keyOf } from './job-requests.js';

/** @throws JOB_NOT_FOUND */
export function jobIn(snapshot: StateSnapshot, request: ApiRequest): Job {
  const job = readJob(snapshot, keyOf(request));
  if (job === undefined) throw regionError('JOB_NOT_FOUND');
  return job;
}
