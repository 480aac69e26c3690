import type { Allocation, AllocationStop, Job } from '@steppe/domain';
import { isClientTerminal, isTerminalAllocation } from '@steppe/domain/internal';
import { ClaimLedger } from '../csi/claim-ledger.js';
import { usedBy, withUsage, type Usage } from '../resources/node-fit.js';
import { ConditionCache } from '../feasibility/condition.js';
import type { SchedulingState } from '../state/scheduling-state.js';
import type { DraftPlan } from '../worker/planner.js';
import { ingressHold, usedWithHold, type IngressHold } from './ingress-hold.js';
import { OwnAllocations } from './own-allocations.js';

/** The allocations that hold resources on a node. */
interface NodeLoad {
  readonly allocations: readonly Allocation[];
  /** Total resources of these allocations. */
  readonly used: Usage;
}

const cached = new WeakMap<readonly Allocation[], NodeLoad>();

type OfGroup = Pick<Allocation, 'namespace' | 'jobId' | 'taskGroup'>;

/** Allocations that a node would run with the plan applied. */
export interface ProposedOnNode extends NodeLoad {
  /** Number of live allocations of the plan's job, by group. */
  readonly own: ReadonlyMap<string, number>;
  /** Its resources are part of `used`. */
  readonly hold?: IngressHold | undefined;
}

/** New allocations of plans whose commit is under way, by node id. */
export type UnwrittenAllocations = ReadonlyMap<string, readonly Allocation[]>;

/** The job's fields that a plan needs. */
export type PlannedJob = Pick<Job, 'namespace' | 'id' | 'priority' | 'allAtOnce'>;

/** One scheduling attempt: the state it is based on and the plan so far. Each step sees the changes of earlier steps. */
export class PlacementContext {
  readonly state: SchedulingState;
  readonly conditions = new ConditionCache();
  readonly preemptions = new PlannedPreemptions();
  readonly #job: PlannedJob;
  readonly #stops = new Map<string, AllocationStop[]>();
  readonly #placed = new Map<string, Allocation[]>();
  readonly #stoppedIds = new Set<string>();
  /** Cached results by node id, dropped when the plan changes the node. */
  readonly #proposed = new Map<string, ProposedOnNode>();
  readonly #ofJob: OwnAllocations;
  /** Allocations that end when their canaries are promoted. */
  readonly #superseded: OwnAllocations;
  #csi: ClaimLedger | undefined;
  #names: ReadonlyMap<string, string> | undefined;
  readonly #changedNodes: string[] = [];
  #unwritten: UnwrittenAllocations | undefined;
  #hasSeenUnwritten = false;

  /** @param job - the job that is planned, or what is known of a purged one */
  constructor(state: SchedulingState, job: PlannedJob) {
    this.state = state;
    this.#job = job;
    this.#ofJob = new OwnAllocations((id) => state.node(id));
    this.#superseded = new OwnAllocations((id) => state.node(id));
    for (const known of state.allocationsOfJob(job.namespace, job.id)) {
      if (!isTerminalAllocation(known)) this.#ofJob.put(known);
    }
  }

  /** Ids of the nodes that the plan changes, in the order of the changes. Grows with the plan. */
  get changedNodes(): readonly string[] {
    return this.#changedNodes;
  }

  /** The claims on CSI volumes, with the plan applied. */
  get csi(): ClaimLedger {
    return (this.#csi ??= new ClaimLedger(this.state, this.#job.namespace, this.#stoppedIds));
  }

  get hasSeenUnwritten(): boolean {
    return this.#hasSeenUnwritten;
  }

  /** Lets these allocations hold their resources in all further steps. */
  countUnwritten(unwritten: UnwrittenAllocations): void {
    this.#unwritten = unwritten;
    this.#proposed.clear();
  }

  stop(allocation: Allocation, stop: Omit<AllocationStop, 'allocationId'>): void {
    append(this.#stops, allocation.nodeId, { ...stop, allocationId: allocation.id });
    this.#stoppedIds.add(allocation.id);
    this.#ofJob.delete(allocation);
    this.#didChange(allocation.nodeId);
  }

  isStopped({ id }: Allocation): boolean {
    return this.#stoppedIds.has(id);
  }

  /** Reverts a stop, for an allocation that stays where it is. */
  unstop(allocation: Allocation): void {
    if (!this.#stoppedIds.delete(allocation.id)) return;
    if (!isTerminalAllocation(allocation)) this.#ofJob.put(allocation);
    this.#didChange(allocation.nodeId);
    const rest = (this.#stops.get(allocation.nodeId) ?? []).filter(
      ({ allocationId }) => allocationId !== allocation.id,
    );
    if (rest.length === 0) this.#stops.delete(allocation.nodeId);
    else this.#stops.set(allocation.nodeId, rest);
  }

  /** Adds a new allocation, possibly preempting others, or a new version of an existing one. */
  place(allocation: Allocation): void {
    if (allocation.createIndex === 0) {
      this.#preempt(allocation.preemptedAllocations ?? [], allocation);
      if (allocation.csiClaims !== undefined) this.csi.add(allocation);
    }
    append(this.#placed, allocation.nodeId, allocation);
    if (!isTerminalAllocation(allocation)) this.#ofJob.put(allocation);
    this.#didChange(allocation.nodeId);
  }

  /**
   * Allocations that a node would run with the plan applied. An allocation that has been stopped by the servers keeps
   * its resources while it runs.
   */
  proposedOn(nodeId: string): ProposedOnNode {
    const known = this.#proposed.get(nodeId);
    if (known !== undefined) return known;
    const { allocations, used } = this.#withPlan(nodeId, this.#loadOf(nodeId));
    const hold = ingressHold(this.state, nodeId, this.#job, allocations);
    const proposed = {
      allocations,
      used: hold === undefined ? used : usedWithHold(allocations, hold),
      hold,
      own: this.#ownByGroup(allocations),
    };
    this.#proposed.set(nodeId, proposed);
    return proposed;
  }

  /**
   * Counts the allocations of the job, or of one of its groups, by their nodes' values of a target such as
   * `${attr.rack}`, with the plan applied. The result changes with the plan.
   */
  countsBy(target: string, group?: string): ReadonlyMap<string, number> {
    return this.#ofJob.countsBy(target, group);
  }

  /** Leaves an allocation out of {@link spreadBy}, because a canary is to replace it. */
  supersede(allocation: Allocation): void {
    if (!this.#stoppedIds.has(allocation.id)) this.#superseded.put(allocation);
  }

  /** Like {@link countsBy}, as it will be after a promotion. */
  spreadBy(target: string, group: string): ReadonlyMap<string, number> {
    const [all, superseded] = [this.countsBy(target, group), this.#superseded.countsBy(target, group)];
    if (superseded.size === 0) return all;
    const left = [...all].map(([value, count]) => [value, count - (superseded.get(value) ?? 0)] as const);
    return new Map(left.filter(([, count]) => count > 0));
  }

  /** The name that an allocation of the job holds or has held. A canary holds none before its promotion. */
  nameOf(allocationId: string): string | undefined {
    this.#names ??= new Map(
      this.state
        .allocationsOfJob(this.#job.namespace, this.#job.id)
        .flatMap(({ id, name, deploymentStatus }) => (deploymentStatus?.canary === true ? [] : [[id, name]])),
    );
    return this.#names.get(allocationId);
  }

  plan(): DraftPlan {
    const nodePreemptions = this.preemptions.byNode;
    return {
      priority: this.#job.priority,
      allAtOnce: this.#job.allAtOnce,
      job: { namespace: this.#job.namespace, id: this.#job.id },
      nodeUpdate: Object.fromEntries(this.#stops),
      nodeAllocation: Object.fromEntries(this.#placed),
      ...(nodePreemptions && { nodePreemptions }),
    };
  }

  #loadOf(nodeId: string): NodeLoad {
    const stored = this.state.allocationsOfNode(nodeId);
    const load = nodeLoad(stored);
    const planned = this.#unwritten?.get(nodeId);
    if (planned === undefined) return load;
    // A plan is in the state a moment before its worker learns of that.
    const byId = new Map(planned.map((each) => [each.id, each]));
    for (const { id } of stored) byId.delete(id);
    const unwritten = [...byId.values()];
    this.#hasSeenUnwritten ||= unwritten.length > 0;
    return { allocations: load.allocations.concat(unwritten), used: withUsage(load.used, usedBy(unwritten)) };
  }

  #withPlan(nodeId: string, before: NodeLoad): NodeLoad {
    if (!this.#placed.has(nodeId) && !this.#stops.has(nodeId)) return before;
    const placed = this.#placed.get(nodeId) ?? [];
    const placedIds = new Set(placed.map(({ id }) => id));
    const staying = before.allocations.filter(({ id }) => !this.#stoppedIds.has(id) && !placedIds.has(id));
    const allocations = [...staying, ...placed.filter((each) => !isClientTerminal(each))];
    return { allocations, used: usedBy(allocations) };
  }

  #preempt(ids: readonly string[], { id, nodeId }: Allocation): void {
    if (ids.length === 0) return;
    for (const preempted of this.state.allocationsOfNode(nodeId)) {
      if (!ids.includes(preempted.id)) continue;
      this.preemptions.add(preempted, id);
      this.#stoppedIds.add(preempted.id);
    }
  }

  #ownByGroup(allocations: readonly Allocation[]): ReadonlyMap<string, number> {
    const own = new Map<string, number>();
    for (const each of allocations) {
      if (each.jobId !== this.#job.id || each.namespace !== this.#job.namespace || isTerminalAllocation(each)) continue;
      own.set(each.taskGroup, (own.get(each.taskGroup) ?? 0) + 1);
    }
    return own;
  }

  #didChange(nodeId: string): void {
    this.#proposed.delete(nodeId);
    this.#changedNodes.push(nodeId);
  }
}

export function append<T>(lists: Map<string, T[]>, key: string, item: T): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

/** Sums up the allocations of a node. Cached for as long as the state returns the same frozen array. */
function nodeLoad(ofNode: readonly Allocation[]): NodeLoad {
  const known = cached.get(ofNode);
  if (known !== undefined) return known;
  const allocations = ofNode.filter((each) => !isClientTerminal(each));
  const load = { allocations, used: usedBy(allocations) };
  if (Object.isFrozen(ofNode)) cached.set(ofNode, load);
  return load;
}

/** Allocations of other jobs that a plan preempts. */
class PlannedPreemptions {
  readonly #byNode = new Map<string, AllocationStop[]>();
  readonly #counts = new Map<string, number>();
  readonly #evicted: Allocation[] = [];

  /** @param preemptedBy - id of the preempting allocation */
  add(preempted: Allocation, preemptedBy: string): void {
    const stop = {
      allocationId: preempted.id,
      desiredDescription: `Preempted by alloc ID ${preemptedBy}`,
      preemptedBy,
    };
    this.#byNode.set(preempted.nodeId, [...(this.#byNode.get(preempted.nodeId) ?? []), stop]);
    this.#counts.set(groupKey(preempted), this.countOf(preempted) + 1);
    this.#evicted.push(preempted);
  }

  /** The allocations as they are before the plan. */
  get all(): readonly Allocation[] {
    return this.#evicted;
  }

  /** Number of preempted allocations of a group. */
  countOf(group: OfGroup): number {
    return this.#counts.get(groupKey(group)) ?? 0;
  }

  /** By node id; `undefined` if there are none. */
  get byNode(): Readonly<Record<string, readonly AllocationStop[]>> | undefined {
    return this.#byNode.size === 0 ? undefined : Object.fromEntries(this.#byNode);
  }
}

const groupKey = ({ namespace, jobId, taskGroup }: OfGroup): string => `${namespace}\0${jobId}\0${taskGroup}`;
