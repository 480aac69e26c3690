import { ALL_NODE_POOL, NODE_POOL_WIRE } from '@steppe/domain';
import type { AclRule, ApiRequest, HttpRouteContribution, Reply, RequestRequirement } from '@steppe/http';
import {
  AUTHORITATIVE,
  decidedLater,
  defineRoute,
  empty,
  json,
  jsonBody,
  LEADER_OF_REGION,
  NODE_READ,
} from '@steppe/http';
import { accepted, called, FLAG, listOf, NAMESPACE, written } from '@steppe/http/schema';
import type { NodePools, StateReads } from '@steppe/region';
import { jobOfRow, nodePoolsOf, regionError } from '@steppe/region';
import type { StateSnapshot } from '@steppe/state';
import { ALLOCATIONS, compileFilter, EVALUATIONS, JOBS, NODE_POOLS, NODES } from '@steppe/state';
import { jobStub } from '../jobs/job-shapes.js';
import { JOB_STUB } from '../jobs/schemas.js';
import { nodeStub, nodeStubOptions } from '../nodes/node-stub.js';
import { NODE_STUB } from '../nodes/schemas.js';
import { readHeaders } from '../shared/read-headers.js';
import { readTables, visibleNamespaces } from '../shared/scheduling-reads.js';

export interface NodePoolRoutesDeps {
  readonly reads: () => StateReads;
  readonly pools: () => NodePools;
}

const may = (operation: string): RequestRequirement => ({
  label: `PoolOp(name, ${operation})`,
  of: ({ path }) => ({ check: 'PoolOp', pool: path['name'] ?? '', operation }),
});
const rule = (...requires: AclRule['requires']): AclRule => ({ requires, tokenErrors: 'plain' });

const GIVEN = accepted(NODE_POOL_WIRE, called('NodePoolInput', 'Name'));
const SHOWN = written(NODE_POOL_WIRE);

/** `/v1/node/pools`, `/v1/node/pool/:name`, and the jobs and nodes of a pool. */
export class NodePoolRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #deps: NodePoolRoutesDeps;

  constructor(deps: NodePoolRoutesDeps) {
    this.#deps = deps;
    const { reads, pools } = deps;
    this.routes = [
      defineRoute({
        path: '/v1/node/pools',
        methods: ['GET'],
        summary: 'List the node pools that the caller may read.',
        describes: { blocks: true, isPaged: true, reply: listOf(SHOWN) },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: decidedLater('of each pool PoolOp(name, read)'),
        handle: async (request) => {
          const read = await readTables(reads(), request, [NODE_POOLS]);
          const acl = await request.permissions();
          const { prefix, filter, nextToken, perPage, reverse } = request.common;
          const matches = filter === '' ? undefined : compileFilter(filter);
          const all = reverse ? nodePoolsOf(read.value).toReversed() : nodePoolsOf(read.value);
          const pools = all
            .filter(({ name }) => name.startsWith(prefix))
            .filter(({ name }) => (reverse && nextToken !== '' ? name <= nextToken : name >= nextToken))
            .filter(({ name }) => acl.allowNodePoolOperation(name, 'read'))
            .filter((pool) => matches?.matches(NODE_POOL_WIRE.encode(pool)) !== false);
          const shown = perPage > 0 ? pools.slice(0, perPage) : pools;
          const next = pools[shown.length]?.name;
          return json(
            shown.map((pool) => NODE_POOL_WIRE.encode(pool)),
            readHeaders(read, next),
          );
        },
      }),
      defineRoute({
        path: '/v1/node/pools',
        methods: ['PUT', 'POST'],
        summary: 'Create or replace a node pool; requires permission for this pool.',
        describes: { body: GIVEN },
        commonParameters: true,
        answeredBy: AUTHORITATIVE,
        acl: decidedLater('PoolOp(name, write)'),
        handle: (request) => this.#upsert(request, undefined),
      }),
      defineRoute({
        path: '/v1/node/pool/:name',
        methods: ['GET'],
        summary: 'Read a node pool.',
        describes: { blocks: true, reply: SHOWN },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: rule(may('read')),
        handle: async (request) => {
          const read = await readTables(reads(), request, [NODE_POOLS]);
          return json(NODE_POOL_WIRE.encode(poolIn(read.value, request)), readHeaders(read));
        },
      }),
      defineRoute({
        path: '/v1/node/pool/:name',
        methods: ['PUT', 'POST'],
        summary: 'Create or replace the node pool with this name.',
        describes: { body: GIVEN },
        commonParameters: true,
        answeredBy: AUTHORITATIVE,
        acl: rule(may('write')),
        handle: (request) => this.#upsert(request, nameOf(request)),
      }),
      defineRoute({
        path: '/v1/node/pool/:name',
        methods: ['DELETE'],
        summary: 'Delete an unused node pool.',
        describes: {},
        commonParameters: true,
        answeredBy: AUTHORITATIVE,
        acl: rule(may('delete')),
        handle: async (request) => done(await pools().delete(nameOf(request))),
      }),
      defineRoute({
        path: '/v1/node/pool/:name/jobs',
        methods: ['GET'],
        summary: 'List the jobs of a node pool.',
        describes: { query: NAMESPACE, blocks: true, reply: listOf(JOB_STUB) },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: rule(may('read')),
        handle: async (request) => {
          const read = await readTables(reads(), request, [JOBS, ALLOCATIONS, EVALUATIONS]);
          const isVisible = await visibleNamespaces(request, 'list-jobs');
          const acl = await request.permissions();
          const { name } = poolIn(read.value, request);
          const jobs = read.value
            .rows(JOBS)
            .filter(({ namespace }) => isVisible(namespace) && acl.allowNamespaceOperation(namespace, 'list-jobs'))
            .map((row) => jobOfRow(read.value, row))
            .filter(({ nodePool }) => nodePool === name);
          return json(
            jobs.map((job) => jobStub(read.value, job, read.index)),
            readHeaders(read),
          );
        },
      }),
      defineRoute({
        path: '/v1/node/pool/:name/nodes',
        methods: ['GET'],
        summary: 'List the nodes of a node pool.',
        describes: { query: { os: FLAG, resources: FLAG }, blocks: true, reply: listOf(NODE_STUB) },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: rule(...NODE_READ.requires, may('read')),
        parameters: nodeStubOptions,
        handle: async (request) => {
          const read = await readTables(reads(), request, [NODES]);
          const { name } = poolIn(read.value, request);
          const nodes = read.value.rows(NODES).filter(({ nodePool }) => name === ALL_NODE_POOL || nodePool === name);
          return json(
            nodes.map((node) => nodeStub(node, request.parameters)),
            readHeaders(read),
          );
        },
      }),
    ];
  }

  async #upsert(request: ApiRequest, name: string | undefined): Promise<Reply> {
    const pool = NODE_POOL_WIRE.decode(jsonBody(await request.body()), 'NodePool');
    if (name !== undefined && pool.name !== name) {
      throw regionError('NODE_POOL_REFUSED', 'Node pool name does not match request path');
    }
    await request.demand({ check: 'PoolOp', pool: pool.name, operation: 'write' });
    return done(await this.#deps.pools().upsert(pool));
  }
}

const nameOf = ({ path }: Pick<ApiRequest, 'path'>): string => path['name'] ?? '';

/** @throws NODE_POOL_NOT_FOUND */
function poolIn(snapshot: StateSnapshot, request: ApiRequest) {
  const pool = nodePoolsOf(snapshot).find(({ name }) => name === nameOf(request));
  if (pool === undefined) throw regionError('NODE_POOL_NOT_FOUND');
  return pool;
}

const done = ({ index }: { readonly index: number }): Reply => empty(200, { 'X-Nomad-Index': `${index}` });
