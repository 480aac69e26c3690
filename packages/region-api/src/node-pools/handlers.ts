import { NODE_POOL_WIRE, type Node } from '@steppe/domain';
import { ALL_NODE_POOL } from '@steppe/domain/internal';
import { empty, json, type ApiRequest, type Reply } from '@steppe/http';
import { namespaceOf } from '@steppe/http/internal';
import { jobOfRow, nodePoolsOf, regionError, type NodePools, type StateReads } from '@steppe/region/internal';
import { REQUEST_SLICER } from '@steppe/runtime/internal';
import { JOBS, type StateSnapshot } from '@steppe/state';
import { NODE_POOLS, NODES } from '@steppe/state/internal';
import { jobStub } from '../jobs/job-shapes.js';
import { jobListTargets } from '../jobs/job-targets.js';
import { nodeStubView, type NodeStubOptions } from '../nodes/node-stub.js';
import type { HandlersOf } from '../resource.js';
import { filterRows } from '../shared/filter-rows.js';
import { jsonList } from '../shared/list-reply.js';
import { rowsWhere, shownAs } from '../shared/listing.js';
import { LIST_JOBS } from '../shared/permissions.js';
import { readHeaders } from '../shared/read-headers.js';
import { readRows, resolveVisibleNamespaces } from '../shared/scheduling-reads.js';
import { existenceOf } from '../shared/watch-targets.js';
import { POOL_BODY, READ_POOL, WRITE_POOL, type NODE_POOLS_API } from './contract.js';

interface NodePoolHandlersDeps {
  readonly reads: StateReads;
  readonly pools: NodePools;
}

export class NodePoolHandlers implements HandlersOf<typeof NODE_POOLS_API> {
  readonly #deps: NodePoolHandlersDeps;

  constructor(deps: NodePoolHandlersDeps) {
    this.#deps = deps;
  }

  async list(request: ApiRequest): Promise<Reply> {
    const read = await readRows(this.#deps.reads, request, [{ table: NODE_POOLS, prefix: request.common.prefix }]);
    const mayRead = READ_POOL.predicate(request, await request.permissions());
    const { prefix, filter, nextToken, perPage, reverse } = request.common;
    const all = reverse ? nodePoolsOf(read.value).toReversed() : nodePoolsOf(read.value);
    const visible = all
      .filter(({ name }) => name.startsWith(prefix))
      .filter(({ name }) => (reverse && nextToken !== '' ? name <= nextToken : name >= nextToken))
      .filter(({ name }) => mayRead(name));
    const pools = await REQUEST_SLICER.run(
      filterRows(visible, filter, (pool) => NODE_POOL_WIRE.encode(pool)),
      request,
    );
    const shown = perPage > 0 ? pools.slice(0, perPage) : pools;
    const next = pools[shown.length]?.name;
    return json(
      shown.map((pool) => NODE_POOL_WIRE.encode(pool)),
      readHeaders(read, next),
    );
  }

  upsert(request: ApiRequest): Promise<Reply> {
    return this.#upsert(request, undefined);
  }

  async read(request: ApiRequest): Promise<Reply> {
    const read = await readRows(this.#deps.reads, request, [{ table: NODE_POOLS, key: nameOf(request) }]);
    return json(NODE_POOL_WIRE.encode(poolIn(read.value, request)), readHeaders(read));
  }

  upsertByName(request: ApiRequest): Promise<Reply> {
    return this.#upsert(request, nameOf(request));
  }

  async delete(request: ApiRequest): Promise<Reply> {
    return done(await this.#deps.pools.delete(nameOf(request)));
  }

  async jobs(request: ApiRequest): Promise<Reply> {
    const read = await readRows(this.#deps.reads, request, [
      existenceOf(NODE_POOLS, nameOf(request)),
      ...jobListTargets(namespaceOf(request.query)),
    ]);
    const isVisible = await resolveVisibleNamespaces(request, LIST_JOBS);
    const mayList = LIST_JOBS.predicate(request, await request.permissions());
    const { name } = poolIn(read.value, request);
    const jobs = rowsWhere(
      read.value.range(JOBS),
      (row) => isVisible(row.namespace) && mayList(row.namespace) && jobOfRow(read.value, row).nodePool === name,
    );
    const stubs = shownAs(jobs, (row) => jobStub(read.value, jobOfRow(read.value, row), read.index));
    return jsonList(request, read, stubs);
  }

  async nodes(request: ApiRequest<NodeStubOptions>): Promise<Reply> {
    const name = nameOf(request);
    const isInPool = ({ nodePool }: Node): boolean => name === ALL_NODE_POOL || nodePool === name;
    const members = name === ALL_NODE_POOL ? { table: NODES } : { table: NODES, where: { index: 'pool', value: name } };
    const read = await readRows(this.#deps.reads, request, [existenceOf(NODE_POOLS, name), members]);
    poolIn(read.value, request);
    const nodes = rowsWhere(read.value.range(NODES), isInPool);
    return jsonList(request, read, shownAs(nodes, nodeStubView(request.parameters)));
  }

  async #upsert(request: ApiRequest, name: string | undefined): Promise<Reply> {
    const pool = await POOL_BODY.read(request);
    if (name !== undefined && pool.name !== name) {
      throw regionError('NODE_POOL_REFUSED', 'Node pool name does not match request path');
    }
    await WRITE_POOL.authorize(request, pool.name);
    return done(await this.#deps.pools.upsert(pool));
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
