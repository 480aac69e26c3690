import type {
  Allocation,
  AllocationIndexes,
  AllocationsQuery,
  AssignedAllocation,
  IdentityQuery,
  NodeCredentials,
  SignedIdentity,
  Task,
} from '@steppe/domain';
import { identitiesOf, isClientTerminal, volumeStampOf } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import { awaitIndex } from '@steppe/scheduler/internal';
import type { StateReader, StateStore, WatchTarget } from '@steppe/state';
import { ALLOCATIONS, HOST_VOLUMES, REGION_IDENTITY } from '@steppe/state/internal';
import { regionIdentity, stampFor } from '../backups/region-identity.js';
import { regionError } from '../errors.js';
import { knownSize, requireOneMessage } from '../jobs/job-delivery.js';
import { groupOn, readIngressPlace } from '../scheduling/ingress-place.js';
import { jobOfAllocation } from '../scheduling/job-rows.js';
import { unreadableIn } from '../unreadable/unreadable-rows.js';
import type { WorkloadTokens } from '../workload/workload-tokens.js';
import { tombstonesOf } from './alloc-tombstones.js';
import { isLive } from './live-allocations.js';
import { requireNodeSecret } from './node-secrets.js';

/** Maximum duration of a blocking query, milliseconds; the node then polls again. */
const MAX_WAIT_MS = 300_000;
const STATE_TIMEOUT_MS = 5_000;
/** Size of the jobs that the answer of a poll may include. */
const MAX_INCLUDED_BYTES = 512 * 1_024;
/** A sentinel `allocModifyIndex`: nodes of every release keep the allocation if they have it, and never fetch it. */
const UNCHANGED_INDEX = -1;

/** Ignores what nodes report themselves. */
const SERVER_CHANGES: Omit<WatchTarget<Allocation>, 'where'> = {
  table: ALLOCATIONS,
  matters: (before, after) => before?.allocModifyIndex !== after?.allocModifyIndex,
  rowIndex: ({ allocModifyIndex }) => allocModifyIndex,
};
const EPOCH: WatchTarget = { table: REGION_IDENTITY };

export interface NodeAllocationsDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  /** Signs the identities of an allocation's tasks. */
  readonly tokens: Pick<WorkloadTokens, 'sign'>;
  /** Awaited after each wake-up, because one commit can wake thousands of polls. @internal */
  readonly awaitTurn?: () => Promise<void>;
}

/** Tells client nodes which allocations they have. */
export class NodeAllocations {
  readonly #state: StateStore;
  readonly #clock: Clock;
  readonly #tokens: NodeAllocationsDeps['tokens'];
  readonly #awaitTurn: NodeAllocationsDeps['awaitTurn'];

  constructor({ state, clock, tokens, awaitTurn }: NodeAllocationsDeps) {
    this.#state = state;
    this.#clock = clock;
    this.#tokens = tokens;
    this.#awaitTurn = awaitTurn;
  }

  /**
   * Blocks until one of the node's allocations is newer than `minIndex` or has been removed. Status reports from nodes
   * do not count as changes. Returns immediately if the node last saw a different state.
   * @param query - `count`: the number of allocations that the node knows; default: those that it has when it asks
   * @throws NODE_SECRET_MISMATCH
   */
  async indexes(
    node: NodeCredentials,
    { minIndex, maxWaitMs, count, epoch, volumeStamp, signal }: AllocationsQuery & { readonly signal: AbortSignal },
  ): Promise<AllocationIndexes> {
    requireNodeSecret(this.#state.snapshot(), node.id, node.secret);
    const deadline = this.#clock.monotonic() + Math.min(maxWaitMs, MAX_WAIT_MS);
    const isRolledBack = epoch !== undefined && minIndex > this.#index && (await this.#isBehind(minIndex));
    const where = { index: 'node', value: node.id };
    const own: WatchTarget = { where, ...SERVER_CHANGES };
    const others = volumeStamp === undefined ? [EPOCH] : [EPOCH, { table: HOST_VOLUMES, where }];
    // Without a count, only the store can tell that an allocation was removed before the request.
    const hasMissed = count === undefined && this.#state.changeIndex(own) > minIndex;
    let known = count;
    for (;;) {
      // No variable holds the snapshot, since thousands of waiting polls would each keep an old state in memory.
      const now = readNode(this.#state.snapshot(), node.id);
      known ??= now.count;
      const leftMs = deadline - this.#clock.monotonic();
      // A stale server may still have fewer or more allocations than the node knows.
      const hasChanged = minIndex === 0 || (now.index > minIndex && (now.newest > minIndex || now.count !== known));
      const isOtherEpoch = epoch !== undefined && epoch !== '' && epoch !== (now.epoch ?? epoch);
      const volumes = volumeStamp === undefined ? undefined : this.#stampVolumes(node.id);
      if (
        hasChanged ||
        volumes?.volumeStamp !== volumeStamp ||
        hasMissed ||
        isRolledBack ||
        isOtherEpoch ||
        leftMs <= 0 ||
        signal.aborted
      ) {
        const deleted = tombstonesOf(this.#state.snapshot(), node.id, minIndex);
        const stamp = stampFor(this.#state.snapshot(), node.id);
        const hasIngress = groupOn(readIngressPlace(this.#state.snapshot()), node.id) !== undefined;
        const extras = { ...(deleted.length > 0 && { deleted }), ...(hasIngress && { hasIngress }) };
        return { index: now.index, allocs: now.allocs(), ...extras, ...volumes, ...stamp };
      }
      // A different count becomes news as soon as any write takes the table beyond `minIndex`.
      const target = now.count === known ? own : { table: ALLOCATIONS };
      await this.#state.waitBeyond([target, ...others], this.#state.index, { timeoutMs: leftMs, signal });
      await this.#awaitTurn?.();
    }
  }

  /** As {@link indexes}, with the changed allocations if the node asks for them and they are small. */
  async poll(
    node: NodeCredentials,
    query: AllocationsQuery & { readonly signal: AbortSignal },
  ): Promise<AllocationIndexes> {
    const reply = await this.indexes(node, query);
    const { minIndex, withChanged, signal } = query;
    // With index 0, the node may know any of them.
    if (withChanged !== true || minIndex === 0 || signal.aborted) return reply;
    const ids = Object.keys(reply.allocs).filter((id) => (reply.allocs[id] ?? 0) > minIndex);
    const found = this.#find(node.id, ids);
    if (found.length === 0 || found.reduce((sum, { job }) => sum + knownSize(job), 0) > MAX_INCLUDED_BYTES)
      return reply;
    // The node fetches what is missing, and so learns the cause.
    return this.#withTokens(found, query).then(
      (changed) => ({ ...reply, changed }),
      () => reply,
    );
  }

  /**
   * Returns those of the requested allocations that belong to the node.
   * @throws NODE_SECRET_MISMATCH, STATE_BEHIND, SIGNING_KEY_MISSING
   */
  async allocations(
    node: NodeCredentials,
    query: { ids: readonly string[]; minIndex: number; onlyDeclaredTokens?: boolean; signal: AbortSignal },
  ): Promise<readonly AssignedAllocation[]> {
    const { ids, minIndex, signal } = query;
    requireNodeSecret(this.#state.snapshot(), node.id, node.secret);
    const options = { timeoutMs: STATE_TIMEOUT_MS, signal, clock: this.#clock };
    await awaitIndex(minIndex, () => this.#state.index, options);
    const found = this.#find(node.id, [...new Set(ids)]);
    // A single allocation can also be streamed.
    if (found.length > 1) requireOneMessage(found.map(({ job }) => job));
    return this.#withTokens(found, query);
  }

  /**
   * Signs new tokens for the named identities that the allocation has.
   * @throws NODE_SECRET_MISMATCH, STATE_BEHIND, SIGNING_KEY_MISSING, SIGNING_REFUSED
   */
  async signIdentities(
    node: NodeCredentials,
    { allocId, names, minIndex, signal }: IdentityQuery & { readonly signal: AbortSignal },
  ): Promise<readonly SignedIdentity[]> {
    requireNodeSecret(this.#state.snapshot(), node.id, node.secret);
    const options = { timeoutMs: STATE_TIMEOUT_MS, signal, clock: this.#clock };
    await awaitIndex(minIndex, () => this.#state.index, options);
    const found = ofNode(this.#state.snapshot(), node.id, allocId);
    // Does not reveal whether another node has the allocation.
    if (found === undefined) throw regionError('SIGNING_REFUSED', allocId, 'it is not on this node');
    const { allocation, job } = found;
    // Poststop tasks start after their allocation was stopped.
    const tasks = job.taskGroups.find(({ name }) => name === allocation.taskGroup)?.tasks ?? [];
    const poststop = new Set(tasks.filter(({ lifecycle }) => lifecycle?.hook === 'poststop').map(({ name }) => name));
    const isPoststop = names.every(({ task }) => poststop.has(task));
    const hasEnded = isPoststop ? isClientTerminal(allocation) : !isLive(this.#state.snapshot(), allocation);
    if (hasEnded) throw regionError('SIGNING_REFUSED', allocId, 'it is terminal');
    const wanted = new Set(names.map(({ task, identity }) => JSON.stringify([task, identity])));
    return this.#tokens.sign(allocation, job, (task, identity) => wanted.has(JSON.stringify([task, identity])));
  }

  #find(nodeId: string, ids: readonly string[]): readonly Omit<AssignedAllocation, 'identities'>[] {
    const snapshot = this.#state.snapshot();
    return ids.flatMap((id) => ofNode(snapshot, nodeId, id) ?? []);
  }

  #withTokens(
    found: readonly Omit<AssignedAllocation, 'identities'>[],
    { onlyDeclaredTokens = false }: Pick<AllocationsQuery, 'onlyDeclaredTokens'>,
  ): Promise<readonly AssignedAllocation[]> {
    const assigned = found.map(async ({ allocation, job }): Promise<AssignedAllocation> => {
      const tasks = job.taskGroups.find(({ name }) => name === allocation.taskGroup)?.tasks ?? [];
      const wanted = new Set(tasks.filter((task) => !onlyDeclaredTokens || usesTokens(task)).map(({ name }) => name));
      const needsNone = wanted.size === 0 || !isLive(this.#state.snapshot(), allocation);
      const identities = needsNone ? [] : await this.#tokens.sign(allocation, job, (task) => wanted.has(task));
      return { allocation, job, identities };
    });
    return Promise.all(assigned);
  }

  #stampVolumes(nodeId: string): { readonly volumeStamp: string } {
    return { volumeStamp: volumeStampOf([...this.#state.snapshot().find(HOST_VOLUMES, 'node', nodeId)]) };
  }

  get #index(): number {
    return this.#state.snapshot().tableIndex(ALLOCATIONS);
  }

  /** Whether the whole region lacks an index, and not only this server. */
  #isBehind(index: number): Promise<boolean> {
    return this.#state.catchUp().then(
      () => this.#index < index,
      () => false,
    );
  }
}

/** The allocations of a node at one moment. */
interface NodeRead {
  readonly index: number;
  /** Highest `allocModifyIndex`. */
  readonly newest: number;
  readonly count: number;
  readonly epoch: string | undefined;
  /** Lists them lazily, because that is the slowest part and is rarely needed. */
  readonly allocs: () => AllocationIndexes['allocs'];
}

function readNode(reader: StateReader, nodeId: string): NodeRead {
  const rows = [...reader.find(ALLOCATIONS, 'node', nodeId)];
  // Their node is unknown, and would stop an allocation that is missing from its list.
  const unreadable = unreadableIn(reader, ALLOCATIONS);
  return {
    index: reader.tableIndex(ALLOCATIONS),
    newest: rows.reduce((newest, { allocModifyIndex }) => Math.max(newest, allocModifyIndex), 0),
    count: rows.length + unreadable.length,
    epoch: regionIdentity(reader)?.epoch,
    allocs: () => {
      // Without a prototype it starts as a hash table, so that V8 creates no hidden class for each ID.
      const allocs = Object.create(null) as Record<string, number>;
      for (const { id, allocModifyIndex } of rows) allocs[id] = allocModifyIndex;
      for (const { key } of unreadable) allocs[key] = UNCHANGED_INDEX;
      return Object.setPrototypeOf(allocs, Object.prototype) as typeof allocs;
    },
  };
}

/** An allocation of a node and its job; `undefined` if the job is gone, as there is nothing left to run. */
function ofNode(reader: StateReader, nodeId: string, id: string): Omit<AssignedAllocation, 'identities'> | undefined {
  const allocation = reader.get(ALLOCATIONS, id);
  if (allocation === undefined || allocation.nodeId !== nodeId) return undefined;
  const job = jobOfAllocation(reader, allocation);
  return job === undefined ? undefined : { allocation, job };
}

/** Whether a task gets a token, or its node needs one to log in to Vault or to read templates and secrets for it. */
const usesTokens = (task: Task): boolean =>
  task.vault !== undefined ||
  task.templates.length > 0 ||
  task.secrets.length > 0 ||
  identitiesOf(task).some(({ env, file }) => env || file);
