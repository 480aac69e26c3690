import type { ApiRequest, HttpRouteContribution } from '@steppe/http';
import { defineRoute, json, LEADER_OF_REGION, NODE_READ, NODE_WRITE } from '@steppe/http';
import { listOf } from '@steppe/http/schema';
import type { NodeWork, StateReads } from '@steppe/region';
import { ALLOCATIONS } from '@steppe/state';
import { fullAllocation } from '../allocations/allocation-shapes.js';
import { ALLOCATION } from '../allocations/schemas.js';
import { readHeaders } from '../shared/read-headers.js';
import { readTables } from '../shared/scheduling-reads.js';
import { nodeChanged } from './node-changed.js';
import { NODE_CHANGED } from './schemas.js';

export interface NodeWorkRoutesDeps {
  readonly reads: () => StateReads;
  readonly work: () => NodeWork;
}

/** `/v1/node/:id/allocations`, `evaluate` and `purge`. */
export class NodeWorkRoutes implements HttpRouteContribution {
  readonly routes;

  constructor({ reads, work }: NodeWorkRoutesDeps) {
    this.routes = [
      defineRoute({
        path: '/v1/node/:id/allocations',
        methods: ['GET'],
        summary: 'List the allocations of a node in the namespaces that the caller may read.',
        describes: { blocks: true, reply: listOf(ALLOCATION) },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: NODE_READ,
        handle: async (request) => {
          const read = await readTables(reads(), request, [ALLOCATIONS]);
          const acl = await request.permissions();
          const allocations = [...read.value.find(ALLOCATIONS, 'node', idOf(request))]
            .filter(({ namespace }) => acl.allowNamespaceOperation(namespace, 'read-job'))
            .toSorted((a, b) => a.createIndex - b.createIndex);
          return json(
            allocations.map((each) => fullAllocation(read.value, each)),
            readHeaders(read),
          );
        },
      }),
      defineRoute({
        path: '/v1/node/:id/evaluate',
        methods: ['PUT', 'POST'],
        summary: 'Create new evaluations for the jobs on a node.',
        describes: { reply: NODE_CHANGED },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: NODE_WRITE,
        handle: async (request) => nodeChanged(await work().evaluate(idOf(request))),
      }),
      defineRoute({
        path: '/v1/node/:id/purge',
        methods: ['PUT', 'POST'],
        summary: 'Purge a node.',
        describes: { reply: NODE_CHANGED },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: NODE_WRITE,
        handle: async (request) => nodeChanged(await work().purge(idOf(request))),
      }),
    ];
  }
}

const idOf = ({ path }: Pick<ApiRequest, 'path'>): string => (path['id'] ?? '').toLowerCase();
