import type { Job, JobKey } from '@steppe/domain';
import type { AnyHttpRoute, ApiRequest, HttpRoute } from '@steppe/http';
import { defineRoute, LEADER_OF_REGION, namespaceOf } from '@steppe/http';
import { readJob, regionError } from '@steppe/region';
import type { StateSnapshot } from '@steppe/state';

/** Defines a route below `/v1/job/:id+`. */
export const jobRoute = (route: Omit<HttpRoute, 'parameters' | 'commonParameters' | 'answeredBy'>): AnyHttpRoute =>
  defineRoute({ ...route, commonParameters: true, answeredBy: LEADER_OF_REGION });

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
