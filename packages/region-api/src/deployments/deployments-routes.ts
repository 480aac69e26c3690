import type { Acl } from '@steppe/acl';
import type { Deployment } from '@steppe/domain';
import { DEPLOYMENT_WIRE } from '@steppe/domain';
import type { ApiRequest, HttpRouteContribution } from '@steppe/http';
import { decidedLater, defineRoute, inNamespace, json, LEADER_OF_REGION } from '@steppe/http';
import { listOf, NAMESPACE } from '@steppe/http/schema';
import type { StateReads } from '@steppe/region';
import { regionError } from '@steppe/region';
import { ALLOCATIONS, creationOrder, DEPLOYMENTS, jobKey, readList } from '@steppe/state';
import { encodeAllocationStub } from '../allocations/allocation-shapes.js';
import { ALLOCATION_STUB } from '../allocations/schemas.js';
import { readHeaders } from '../shared/read-headers.js';
import { listQuery } from '../shared/read-options.js';
import { readAround, readTables } from '../shared/scheduling-reads.js';
import { TableList } from '../shared/table-list.js';
import { deploymentError } from './errors.js';
import { DEPLOYMENT } from './schemas.js';

const READ_JOB = 'read-job';
const READ_ONE = decidedLater('NsOpAnyOf(namespace of the deployment, read-job)');
const ORDER = creationOrder<Deployment>('created');

/** Reads of `/v1/deployments` and `/v1/deployment/…`. */
export class DeploymentsRoutes implements HttpRouteContribution {
  readonly routes;

  constructor(reads: () => StateReads) {
    const list = new TableList({ waitsFor: [DEPLOYMENTS], operation: READ_JOB }, { reads });
    const common = { methods: ['GET'], commonParameters: true, answeredBy: LEADER_OF_REGION } as const;
    this.routes = [
      defineRoute({
        ...common,
        path: '/v1/deployments',
        summary: 'List deployments in order of creation.',
        describes: { query: NAMESPACE, blocks: true, isPaged: true, reply: listOf(DEPLOYMENT) },
        acl: inNamespace(READ_JOB),
        handle: (request) =>
          list.reply(request, [], ({ snapshot, isVisible }) => {
            const query = { ...listQuery(request.common), prefix: request.common.prefix.toLowerCase() };
            const { rows, nextToken } = readList(snapshot, DEPLOYMENTS, query, {
              order: ORDER,
              where: ({ namespace }) => isVisible(namespace),
              view: (row, fields) => DEPLOYMENT_WIRE.encodeFields(row, fields),
            });
            return { rows: rows.map((row) => DEPLOYMENT_WIRE.encode(row)), nextToken };
          }),
      }),
      defineRoute({
        ...common,
        path: '/v1/deployment/',
        summary: 'Refuse an empty deployment id.',
        describes: { isRefused: true },
        acl: inNamespace(READ_JOB),
        handle: () => {
          throw deploymentError('DEPLOYMENT_ID_EMPTY');
        },
      }),
      defineRoute({
        ...common,
        path: '/v1/deployment/:id',
        summary: 'Read a deployment.',
        describes: { blocks: true, reply: DEPLOYMENT },
        acl: READ_ONE,
        handle: async (request) => {
          const read = await readAround(reads(), request, { table: DEPLOYMENTS, key: deploymentIdOf(request) });
          const deployment = read.value.get(DEPLOYMENTS, deploymentIdOf(request));
          const acl = await request.permissions();
          if (deployment === undefined || !mayRead(acl, deployment)) {
            throw regionError('DEPLOYMENT_NOT_FOUND');
          }
          return json(DEPLOYMENT_WIRE.encode(deployment), readHeaders(read));
        },
      }),
      defineRoute({
        ...common,
        path: '/v1/deployment/allocations/:id',
        summary: 'List the allocations of a deployment.',
        describes: { blocks: true, reply: listOf(ALLOCATION_STUB) },
        acl: READ_ONE,
        handle: async (request) => {
          const read = await readTables(reads(), request, [ALLOCATIONS]);
          const deployment = read.value.get(DEPLOYMENTS, deploymentIdOf(request));
          const acl = await request.permissions();
          if (deployment === undefined || !mayRead(acl, deployment)) return json([], readHeaders(read));
          const { id, namespace, jobId } = deployment;
          const ofJob = [...read.value.find(ALLOCATIONS, 'job', jobKey({ namespace, id: jobId }))];
          const own = ofJob.filter(({ deploymentId }) => deploymentId === id);
          return json(
            own.map((each) => encodeAllocationStub(each, { taskStates: true, resources: false })),
            readHeaders(read),
          );
        },
      }),
    ];
  }
}

/** The id in the path of a request. */
export const deploymentIdOf = ({ path }: Pick<ApiRequest, 'path'>): string => (path['id'] ?? '').toLowerCase();

/** Deployments in namespaces that the caller may not read appear not to exist. */
const mayRead = (acl: Acl, { namespace }: Deployment): boolean => acl.allowNamespaceOperation(namespace, READ_JOB);
