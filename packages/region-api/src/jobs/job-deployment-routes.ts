import { DEPLOYMENT_WIRE } from '@steppe/domain';
import type { AnyHttpRoute, ApiRequest } from '@steppe/http';
import { flagParameter, inNamespace, json } from '@steppe/http';
import { ALL, listOf, NAMESPACE, orNull } from '@steppe/http/schema';
import type { StateReads } from '@steppe/region';
import { deploymentsOfJob, latestDeployment, readJob } from '@steppe/region';
import type { StateSnapshot } from '@steppe/state';
import { DEPLOYMENTS, jobKey, JOBS } from '@steppe/state';
import { DEPLOYMENT } from '../deployments/schemas.js';
import type { StateRead } from '../shared/cluster-view.js';
import { readHeaders } from '../shared/read-headers.js';
import { readAround } from '../shared/scheduling-reads.js';
import { jobRoute, keyOf } from './job-route.js';

const READ_JOB = inNamespace('read-job');

/** `/v1/job/:id/deployment` and `/v1/job/:id/deployments`. */
export function jobDeploymentRoutes(reads: () => StateReads): readonly AnyHttpRoute[] {
  const read = (request: ApiRequest): Promise<StateRead<StateSnapshot>> =>
    readAround(reads(), request, { table: JOBS, key: jobKey(keyOf(request)), also: DEPLOYMENTS });
  return [
    jobRoute({
      path: '/v1/job/:id+/deployment',
      methods: ['GET'],
      summary: 'Read the newest deployment of a job.',
      describes: { query: NAMESPACE, blocks: true, reply: orNull(DEPLOYMENT) },
      acl: READ_JOB,
      handle: async (request) => {
        const found = await read(request);
        const job = readJob(found.value, keyOf(request));
        const newest = job && latestDeployment(found.value, job);
        return json(newest === undefined ? null : DEPLOYMENT_WIRE.encode(newest), readHeaders(found));
      },
    }),
    jobRoute({
      path: '/v1/job/:id+/deployments',
      methods: ['GET'],
      summary: 'List the deployments of a job.',
      describes: { query: { ...NAMESPACE, ...ALL }, blocks: true, reply: listOf(DEPLOYMENT) },
      acl: READ_JOB,
      handle: async (request) => {
        const all = flagParameter(request.query, 'all');
        const found = await read(request);
        const job = readJob(found.value, keyOf(request));
        const shown = [...deploymentsOfJob(found.value, keyOf(request))]
          // An earlier job may have had the same id.
          .filter(({ jobCreateIndex }) => all || jobCreateIndex === job?.createIndex)
          .toSorted((a, b) => a.createIndex - b.createIndex);
        return json(
          shown.map((each) => DEPLOYMENT_WIRE.encode(each)),
          readHeaders(found),
        );
      },
    }),
  ];
}
