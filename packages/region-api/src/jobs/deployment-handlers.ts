import type { Deployment } from '@steppe/domain';
import { DEPLOYMENT_WIRE } from '@steppe/domain/internal';
import { json, type ApiRequest, type RouteHandlers } from '@steppe/http';
import { flagParameter } from '@steppe/http/internal';
import { readJob, type StateRead } from '@steppe/region';
import { deploymentsOfJob, latestDeployment, type StateReads } from '@steppe/region/internal';
import type { StateSnapshot } from '@steppe/state';
import { DEPLOYMENTS } from '@steppe/state/internal';
import { jsonList } from '../shared/list-reply.js';
import { oldestFirst, shownAs } from '../shared/listing.js';
import { optionalPage } from '../shared/optional-pages.js';
import { readHeaders } from '../shared/read-headers.js';
import { readRows } from '../shared/scheduling-reads.js';
import type { DEPLOYMENT_ROUTES } from './deployment-contract.js';
import { keyOf } from './job-requests.js';
import { rowsOfJob } from './job-targets.js';

interface DeploymentHandlersDeps {
  readonly reads: StateReads;
}

export function deploymentHandlers({ reads }: DeploymentHandlersDeps): RouteHandlers<typeof DEPLOYMENT_ROUTES> {
  const read = async (request: ApiRequest): Promise<StateRead<StateSnapshot>> =>
    readRows(reads, request, rowsOfJob({ table: DEPLOYMENTS }, keyOf(request)));

  return {
    latestDeployment: async (request) => {
      const found = await read(request);
      const job = readJob(found.value, keyOf(request));
      const newest = job && latestDeployment(found.value, job);
      return json(newest === undefined ? null : DEPLOYMENT_WIRE.encode(newest), readHeaders(found));
    },

    deployments: async (request) => {
      const all = flagParameter(request.query, 'all');
      const found = await read(request);
      const job = readJob(found.value, keyOf(request));
      // An earlier job may have had the same id.
      const isOwn = ({ jobCreateIndex }: Deployment): boolean => all || jobCreateIndex === job?.createIndex;
      const own = oldestFirst(deploymentsOfJob(found.value, keyOf(request)), isOwn);
      return jsonList(
        request,
        found,
        shownAs(optionalPage(request, own), (each) => DEPLOYMENT_WIRE.encode(each)),
      );
    },
  };
}
