import type { AgentConfig } from '@steppe/config';
import { introductionEnforcement } from '@steppe/config/internal';
import { encodeNode, type Node } from '@steppe/domain';
import { hasDiskPressure, isClientTerminal, isUnheard } from '@steppe/domain/internal';
import { json, type ApiRequest, type Reply } from '@steppe/http';
import type { NodeAvailability, NodeChange } from '@steppe/region';
import {
  readServedNamespaces,
  regionError,
  type IntroductionTokens,
  type NodeEvictions,
  type NodeIdentities,
  type NodeOperations,
  type StateReads,
} from '@steppe/region/internal';
import { eachInSteps, type Steps } from '@steppe/runtime/internal';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import { briefAllocation, fullAllocation } from '../allocations/allocation-shapes.js';
import { includedJobs } from '../allocations/allocation-targets.js';
import { READ_ALLOCATION } from '../allocations/contract.js';
import type { HandlersOf } from '../resource.js';
import { casParameter } from '../shared/cas-parameter.js';
import type { ClusterView } from '../shared/cluster-view.js';
import { EncodedLists } from '../shared/encoded-lists.js';
import { listReply } from '../shared/list-reply.js';
import { oldestFirst, shownAs, type Listing } from '../shared/listing.js';
import { isPaged, optionalPage } from '../shared/optional-pages.js';
import { readHeaders } from '../shared/read-headers.js';
import { blockingReadOptions, listQuery } from '../shared/read-options.js';
import { RowLists } from '../shared/row-lists.js';
import { readRows } from '../shared/scheduling-reads.js';
import { LIST_VARIABLE } from '../variables/contract.js';
import type { NODES_API } from './contract.js';
import { EncodedJobs } from './encoded-jobs.js';
import { nodeStubView, type NodeStubOptions } from './node-stub.js';
import { DRAIN_BODY, ELIGIBILITY_BODY, INTRODUCTION_BODY } from './requests.js';
import { encodeNodeChange, encodeNodeEviction } from './schemas.js';

interface NodeHandlersDeps {
  readonly view: ClusterView;
  readonly reads: StateReads;
  readonly availability: NodeAvailability;
  readonly operations: NodeOperations;
  readonly evictions: NodeEvictions;
  readonly config: AgentConfig;
  readonly introductions: IntroductionTokens;
  readonly identities: NodeIdentities;
}

export class NodeHandlers implements HandlersOf<typeof NODES_API> {
  readonly #deps: NodeHandlersDeps;
  readonly #lists = new EncodedLists();
  readonly #counts = new EncodedLists();
  readonly #jobs = new EncodedJobs();
  readonly #allocations = new RowLists();

  constructor(deps: NodeHandlersDeps) {
    this.#deps = deps;
  }

  async list(request: ApiRequest<NodeStubOptions>): Promise<Reply> {
    const { common, parameters } = request;
    // IDs are lowercase, but the prefix is user input.
    const list = listQuery(common.prefix === '' ? common : { ...common, prefix: common.prefix.toLowerCase() });
    const read = await this.#deps.view.nodes(list, blockingReadOptions(request));
    const source = { read, version: read.value, parameters: [parameters.os, parameters.resources] };
    return listReply(this.#lists, request, source, () => shownAs(read.value, nodeStubView(parameters)));
  }

  async count(request: ApiRequest): Promise<Reply> {
    const read = await this.#deps.view.nodes({}, blockingReadOptions(request));
    const source = { read, version: read.value, parameters: [] };
    return listReply(this.#counts, request, source, () => nodeCounts(read.value.rows));
  }

  async read(request: ApiRequest): Promise<Reply> {
    const read = await this.#deps.view.node(idOf(request), blockingReadOptions(request));
    if (read.value === undefined) throw regionError('NODE_NOT_FOUND');
    return json(encodeNode(this.#deps.identities.withCurrentKey(read.value)), readHeaders(read));
  }

  async setEligibility(request: ApiRequest): Promise<Reply> {
    const eligibility = await ELIGIBILITY_BODY.read(request);
    return nodeChanged(await this.#deps.availability.setEligibility(idOf(request), eligibility));
  }

  async setDrain(request: ApiRequest): Promise<Reply> {
    const drain = await DRAIN_BODY.read(request);
    return nodeChanged(await this.#deps.availability.setDrain(idOf(request), drain, casParameter(request.query)));
  }

  async listAllocations(request: ApiRequest<{ readonly brief: boolean }>): Promise<Reply> {
    const id = idOf(request).toLowerCase();
    const read = await readRows(this.#deps.reads, request, (snapshot) => [
      { table: ALLOCATIONS, where: { index: 'node', value: id } },
      ...includedJobs(snapshot, snapshot.find(ALLOCATIONS, 'node', id)),
    ]);
    const mayRead = READ_ALLOCATION.predicate(request, await request.permissions());
    const allocations = [...read.value.find(ALLOCATIONS, 'node', id)].filter(({ namespace }) => mayRead(namespace));
    const namespaces = new Set(allocations.map(({ namespace }) => namespace));
    const { brief } = request.parameters;
    const served = brief ? readServedNamespaces(read.value) : [];
    const parameters = [id, isPaged(request), brief, served.join(), ...namespaces];
    return this.#allocations.reply(request, { read, parameters }, () =>
      shownAs(optionalPage(request, oldestFirst(allocations), isClientTerminal), (each) =>
        brief ? briefAllocation(read.value, each, served) : fullAllocation(read.value, each, this.#jobs.encode),
      ),
    );
  }

  async countAllocations(request: ApiRequest): Promise<Reply> {
    const id = idOf(request).toLowerCase();
    const read = await readRows(this.#deps.reads, request, [
      { table: ALLOCATIONS, where: { index: 'node', value: id } },
      { table: NODES, key: id },
    ]);
    const mayRead = READ_ALLOCATION.predicate(request, await request.permissions());
    const drainStartMs = read.value.get(NODES, id)?.drain?.startedAtMs ?? Infinity;
    const counts = new Map<string, { ClientStatus: string; Count: number; DuringDrain: number; JobType: string }>();
    for (const { namespace, jobType, clientStatus, modifyTimeMs } of read.value.find(ALLOCATIONS, 'node', id)) {
      if (!mayRead(namespace)) continue;
      const key = `${jobType} ${clientStatus}`;
      const count = counts.get(key) ?? { ClientStatus: clientStatus, Count: 0, DuringDrain: 0, JobType: jobType };
      counts.set(key, count);
      count.Count += 1;
      if (modifyTimeMs >= drainStartMs) count.DuringDrain += 1;
    }
    return json([...counts.values()], readHeaders(read));
  }

  async evaluate(request: ApiRequest): Promise<Reply> {
    return nodeChanged(await this.#deps.operations.evaluate(idOf(request).toLowerCase()));
  }

  async purge(request: ApiRequest): Promise<Reply> {
    return nodeChanged(await this.#deps.operations.purge(idOf(request).toLowerCase()));
  }

  async evict(request: ApiRequest): Promise<Reply> {
    const { evictions, config } = this.#deps;
    const acl = await request.permissions();
    const mayRead = READ_ALLOCATION.predicate(request, acl);
    const mayList = LIST_VARIABLE.predicate(request, acl);
    const { index, value } = await evictions.evict(idOf(request));
    const exposures = value.exposures.filter(({ kind, namespace, name }) =>
      kind === 'variable' ? mayList({ namespace, path: name }) : namespace === '' || mayRead(namespace),
    );
    const shown = {
      ...value,
      exposures,
      hiddenExposures: value.exposures.length - exposures.length,
      hasAcls: config.acl.enabled === true,
      isStrict: introductionEnforcement(config) === 'strict',
    };
    return json(encodeNodeEviction(shown), { 'X-Nomad-Index': `${index}` });
  }

  async createIntroductionToken(request: ApiRequest): Promise<Reply> {
    const token = await this.#deps.introductions.create(await INTRODUCTION_BODY.read(request));
    return json({ JWT: token.reveal() });
  }
}

const idOf = ({ path }: Pick<ApiRequest, 'path'>): string => path['id'] ?? '';

/** The reply to every change of a node. */
function nodeChanged(change: NodeChange): Reply {
  return json(encodeNodeChange(change), { 'X-Nomad-Index': `${change.index}` });
}

/** The first thing that keeps a node from full service, or `ready`. */
function conditionOf({ status, statusDescription, drain, schedulingEligibility, attributes, drivers }: Node): string {
  if (status !== 'ready') return status;
  if (drain !== undefined) return 'draining';
  if (schedulingEligibility === 'ineligible') return 'ineligible';
  if (hasDiskPressure({ attributes }) || isUnheard({ status, statusDescription })) return 'unhealthy';
  return Object.values(drivers).some(({ detected, healthy }) => detected && !healthy) ? 'unhealthy' : 'ready';
}

function* nodeCounts(nodes: readonly Node[]): Steps<Listing> {
  const counts = new Map<string, number>();
  yield* eachInSteps(nodes, (node) => {
    const condition = conditionOf(node);
    counts.set(condition, (counts.get(condition) ?? 0) + 1);
  });
  return yield* shownAs({ rows: [...counts] }, ([Status, Count]) => ({ Status, Count }));
}
