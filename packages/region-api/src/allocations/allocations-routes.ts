import type { Allocation } from '@steppe/domain';
import type { ApiRequest, HttpRouteContribution } from '@steppe/http';
import { anyOf, decidedLater, defineRoute, flagParameter, inNamespace, json, LEADER_OF_REGION } from '@steppe/http';
import { FLAG, listOf, NAMESPACE } from '@steppe/http/schema';
import type { AllocationStops, StateReads } from '@steppe/region';
import { regionError } from '@steppe/region';
import type { StateStore } from '@steppe/state';
import { ALLOCATIONS, creationOrder, JOB_VERSIONS, JOBS, readList } from '@steppe/state';
import { readHeaders } from '../shared/read-headers.js';
import { listQuery } from '../shared/read-options.js';
import { readAround } from '../shared/scheduling-reads.js';
import { TableList } from '../shared/table-list.js';
import { encodeAllocationStub, filteredAllocation, fullAllocation } from './allocation-shapes.js';
import { allocationError } from './errors.js';
import { ALLOCATION, ALLOCATION_STOPPED, ALLOCATION_STUB } from './schemas.js';

export interface AllocationsRoutesDeps {
  readonly reads: () => StateReads;
  readonly state: () => StateStore;
  readonly stops: () => AllocationStops;
}

const READ_JOB = inNamespace('read-job');
const READ_ONE = decidedLater('NsOpAnyOf(namespace of the allocation, read-job)');
const STOP = decidedLater('NsOpAnyOf(namespace of the allocation, alloc-lifecycle)');
const ORDER = creationOrder<Allocation>('created');

/** `/v1/allocations`, `/v1/allocation/:id` and `/v1/allocation/:id/stop`. */
export class AllocationsRoutes implements HttpRouteContribution {
  readonly routes;

  constructor({ reads, state, stops }: AllocationsRoutesDeps) {
    const list = new TableList(
      // Filters may refer to the job.
      { waitsFor: [ALLOCATIONS], alsoReads: [JOBS, JOB_VERSIONS], operation: 'read-job' },
      { reads },
    );
    this.routes = [
      defineRoute({
        path: '/v1/allocations',
        methods: ['GET'],
        summary: 'List allocations in order of creation.',
        describes: {
          query: { ...NAMESPACE, resources: FLAG, task_states: { ...FLAG, description: 'Default: true.' } },
          blocks: true,
          isPaged: true,
          reply: listOf(ALLOCATION_STUB),
        },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: READ_JOB,
        parameters: (query) => ({
          taskStates: query.get('task_states') === '' || flagParameter(query, 'task_states'),
          resources: flagParameter(query, 'resources'),
        }),
        handle: (request) => {
          const { common, parameters } = request;
          const { taskStates, resources } = parameters;
          return list.reply(request, [taskStates, resources], ({ snapshot, isVisible }) => {
            const query = { ...listQuery(common), prefix: common.prefix.toLowerCase() };
            const { rows, nextToken } = readList(snapshot, ALLOCATIONS, query, {
              order: ORDER,
              where: ({ namespace }) => isVisible(namespace),
              view: (row) => filteredAllocation(snapshot, row),
            });
            return { rows: rows.map((row) => encodeAllocationStub(row, parameters)), nextToken };
          });
        },
      }),
      defineRoute({
        path: '/v1/allocation/:id',
        methods: ['GET'],
        summary: 'Read an allocation with its job version.',
        describes: { blocks: true, reply: ALLOCATION },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: READ_ONE,
        handle: async (request) => {
          const read = await readAround(reads(), request, { table: ALLOCATIONS, key: idOf(request) });
          const allocation = read.value.get(ALLOCATIONS, idOf(request));
          const acl = await request.permissions();
          // Hides allocations in namespaces that the caller may not read.
          if (allocation === undefined || !acl.allowNamespaceOperation(allocation.namespace, 'read-job')) {
            throw allocationError('ALLOC_NOT_FOUND');
          }
          return json(fullAllocation(read.value, allocation), readHeaders(read));
        },
      }),
      defineRoute({
        path: '/v1/allocation/:id/stop',
        methods: ['PUT', 'POST'],
        summary: 'Stop an allocation; requires permission in its namespace.',
        describes: { query: { no_shutdown_delay: FLAG, reschedule: FLAG }, reply: ALLOCATION_STOPPED },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: STOP,
        handle: async (request) => {
          const options = {
            noShutdownDelay: flagParameter(request.query, 'no_shutdown_delay'),
            reschedule: flagParameter(request.query, 'reschedule'),
          };
          const allocation = state().snapshot().get(ALLOCATIONS, idOf(request));
          if (allocation === undefined) throw regionError('ALLOC_TO_STOP_NOT_FOUND');
          await request.demand(anyOf(allocation.namespace, ['alloc-lifecycle']));
          const { index, value } = await stops().stop(idOf(request), options);
          return json({ EvalID: value, Index: index }, { 'X-Nomad-Index': `${index}` });
        },
      }),
    ];
  }
}

const idOf = ({ path }: Pick<ApiRequest, 'path'>): string => (path['id'] ?? '').toLowerCase();
