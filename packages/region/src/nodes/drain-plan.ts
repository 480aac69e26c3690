import type { Allocation, Job, Node, Task, TaskGroup } from '@steppe/domain';
import {
  drainDeadlineMs,
  isClientTerminal,
  isDrainForced,
  isTerminalAllocation,
  type DrainStrategy,
} from '@steppe/domain/internal';
import { startsReplacementFirst } from '@steppe/domain/apps/internal';
import { isAhead } from '@steppe/runtime/internal';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS, jobKey, NODES, type CsiAttachmentRow } from '@steppe/state/internal';
import { groupBy, type Some } from '@steppe/values/internal';
import { allocationsOfJob, jobOfAllocation, readJob } from '../scheduling/job-rows.js';
import { isJobUnreadable } from '../unreadable/unreadable-rows.js';
import { availableFromMs } from './alloc-availability.js';
import { diskDemandOf } from './disk-needs.js';
import { awaitingSuccessors, isReleased, jobKeyOf, successionOf, type Succession } from './drain-successors.js';
import { leavingAttachments, losesAllControllers, usesAttachment } from './drained-volumes.js';

type CsiPlugin = NonNullable<Task['csiPlugin']>;

/** An allocation on a draining node that is not yet marked for migration. */
interface Candidate {
  readonly allocation: Allocation;
  readonly isAvailable: boolean;
}

/** The state of a task group on all nodes. */
interface GroupCapacity {
  /** The desired count of the group. */
  readonly desired: number;
  /** Allocations that are available and not marked for migration. */
  readonly available: number;
  readonly maxParallel: number;
}

/**
 * The next step of an allocation. With `stops first`, it migrates at once although it should have awaited a successor.
 */
interface Migration {
  readonly allocation: Allocation;
  readonly step: 'migrates' | 'awaits successor' | 'stops first';
}

/** An allocation that runs on until its successor is healthy. */
export interface Wait {
  readonly allocation: Allocation;
  readonly isFailing: boolean;
}

/** Next steps for all draining nodes. */
export interface DrainPlan {
  /** Allocations to migrate or to give a successor, by node ID. */
  readonly migrate: ReadonlyMap<string, readonly Allocation[]>;
  /** By node ID: an unhealthy allocation for which the drain waits. */
  readonly halted: ReadonlyMap<string, Allocation>;
  /**
   * By node ID: one of the allocations that await a successor. An allocation whose successor is failing is preferred.
   */
  readonly waits: ReadonlyMap<string, Wait>;
  /** Allocations that await a successor although their drain has been canceled. */
  readonly released: readonly Allocation[];
  /** Fully drained nodes: every allocation that must leave is terminal, and its disk and volumes have left too. */
  readonly drainedNodeIds: readonly string[];
  /** When the plan changes even without a write, Unix milliseconds; `Infinity` for never. */
  readonly recheckAtMs: number;
  /** Keys of the jobs with allocations that are on draining nodes or await a successor. Other jobs and their allocations do not affect the plan. */
  readonly jobs: ReadonlySet<string>;
}

/**
 * Chooses the allocations to migrate. Service allocations move first, as many at once as their groups allow on all
 * nodes together; system allocations move after all others; batch allocations stay until the deadline. At the deadline
 * everything moves. CSI plugins of any job type move last, once their volumes are detached. Where a group starts its
 * replacements first, an allocation whose turn has come awaits a healthy successor before it migrates.
 */
export function planDrains(reader: StateReader, nowMs: number): DrainPlan {
  const round = new DrainPlanner(reader, nowMs);
  const nodes = [...reader.find(NODES, 'draining', 'true')].map(({ id }) => ({ id, ...round.drainOf(id) }));
  const chosen = round.choose(nodes.flatMap(({ remaining = [] }) => remaining));
  const migrate = groupBy(chosen, ({ nodeId }) => nodeId);
  const drainedNodeIds = nodes.map(({ id }) => id).filter((id) => round.isDrained(id));
  const awaiting = [...awaitingSuccessors(reader)];
  const { halted, waits, recheckAtMs, jobs } = round;
  for (const each of awaiting) jobs.add(jobKey(jobKeyOf(each)));
  const released = awaiting.filter((each) => isReleased(reader, each));
  return { migrate, halted, waits, released, drainedNodeIds, recheckAtMs, jobs };
}

/** Revalidates planned migrations against a state that may have changed since. */
export function confirmMigrations(reader: StateReader, ids: readonly string[], nowMs: number): readonly Migration[] {
  const round = new DrainPlanner(reader, nowMs);
  return round
    .choose(ids.flatMap((id) => reader.get(ALLOCATIONS, id) ?? []))
    .map((allocation) => ({ allocation, step: round.steps.get(allocation) ?? 'migrates' }));
}

/** Revalidates the end of a drain, which an operator may have changed since. */
export const confirmDrained = (reader: StateReader, nodeId: string, nowMs: number): boolean =>
  new DrainPlanner(reader, nowMs).isDrained(nodeId);

/** How long a drain that is forced, or past its deadline, still waits for a disk after its allocation has ended. */
const DISK_GRACE_MS = 300_000;
/** How long it still waits for CSI volumes to be detached, which cannot begin before their tasks have stopped. */
const VOLUME_GRACE_MS = 120_000;

interface NodeDrain {
  /** Allocations that must still stop. */
  readonly remaining: readonly Allocation[];
  /** The allocations in `remaining` that run no CSI plugin. */
  readonly workloads: readonly Allocation[];
  readonly isForced: boolean;
  /** Whether all workloads leave now: at the deadline, or when only system allocations remain. */
  readonly isFinal: boolean;
  /** Whether the drain still waits for CSI volumes. */
  readonly awaitsVolumes: boolean;
  /** The attachments that it waits for. */
  readonly attachments: readonly CsiAttachmentRow[];
  readonly ignoreSystemJobs: boolean;
}

/** One pass over the state, in which each node and each job is read once. */
class DrainPlanner {
  recheckAtMs = Infinity;
  readonly jobs = new Set<string>();
  readonly halted = new Map<string, Allocation>();
  readonly waits = new Map<string, Wait>();
  /** The steps of the chosen allocations that do not simply migrate. */
  readonly steps = new Map<Allocation, Migration['step']>();
  readonly #reader: StateReader;
  readonly #nowMs: number;
  readonly #drains = new Map<string, NodeDrain | undefined>();
  readonly #leavingNodes = new Map<string, boolean>();
  /** By version of a group. */
  readonly #plugins = new Map<string, readonly CsiPlugin[]>();
  /** By plugin ID. */
  readonly #neededControllers = new Map<string, boolean>();

  constructor(reader: StateReader, nowMs: number) {
    this.#reader = reader;
    this.#nowMs = nowMs;
  }

  /** `undefined` if the node is not draining. */
  drainOf(nodeId: string): NodeDrain | undefined {
    if (!this.#drains.has(nodeId)) {
      const node = this.#reader.get(NODES, nodeId);
      this.#drains.set(nodeId, node?.drain && this.#readDrain(node, node.drain));
    }
    return this.#drains.get(nodeId);
  }

  choose(allocations: readonly Allocation[]): readonly Allocation[] {
    const final: Allocation[] = [];
    const services: Allocation[] = [];
    for (const allocation of allocations) {
      const drain = this.drainOf(allocation.nodeId);
      if (drain === undefined || isLeaving(allocation) || !this.#mustLeave(allocation, drain)) continue;
      if (this.#isNeededPlugin(allocation, drain)) continue;
      if (drain.isForced || (drain.isFinal && this.#typeOf(allocation) === 'system')) final.push(allocation);
      else if (this.#typeOf(allocation) === 'service') services.push(allocation);
    }
    const byJob = groupBy(services, (allocation) => jobKey(jobKeyOf(allocation)));
    return [...final, ...[...byJob.values()].flatMap((candidates) => this.#chooseInJob(candidates))];
  }

  isDrained(nodeId: string): boolean {
    const { remaining, attachments } = this.drainOf(nodeId) ?? {};
    return remaining?.length === 0 && attachments?.length === 0 && !this.#holdsDisks(nodeId);
  }

  /** Whether another node has yet to fetch an ephemeral disk from this one. */
  #holdsDisks(nodeId: string): boolean {
    const [reader, nowMs] = [this.#reader, this.#nowMs];
    const node = reader.get(NODES, nodeId);
    if (node?.drain === undefined || isGone(node)) return false;
    const isForced = isDrainForced(node.drain, nowMs);
    const forcedMs = forcedSinceMs(node.drain);
    return [...reader.find(ALLOCATIONS, 'node', nodeId)].some((source) => {
      const endedMs = isAhead(source.modifyTimeMs, nowMs) ? forcedMs : source.modifyTimeMs;
      const untilMs = isForced ? endedMs + DISK_GRACE_MS : Infinity;
      if (source.nextAllocation === '' || untilMs <= nowMs) return false;
      if (diskDemandOf(reader, source, nowMs) !== 'fetch') return false;
      this.#recheckAt(untilMs);
      return true;
    });
  }

  #readDrain({ id: nodeId, status }: Node, drain: DrainStrategy): NodeDrain {
    const allocations = [...this.#reader.find(ALLOCATIONS, 'node', nodeId)];
    for (const allocation of allocations) this.jobs.add(jobKey(jobKeyOf(allocation)));
    const remaining = allocations.filter((each) => !isClientTerminal(each) && this.#mustLeave(each, drain));
    this.#recheckAt(drainDeadlineMs(drain) ?? Infinity);
    const workloads = remaining.filter((each) => this.#pluginsOf(each).length === 0);
    const isForced = isDrainForced(drain, this.#nowMs);
    const isFinal = isForced || workloads.every((each) => this.#typeOf(each) === 'system');
    const graceEndMs = isForced ? forcedSinceMs(drain) + VOLUME_GRACE_MS : Infinity;
    const awaitsVolumes = status !== 'down' && this.#nowMs < graceEndMs;
    const attachments = awaitsVolumes
      ? leavingAttachments(this.#reader, nodeId, (each) => !this.#mustLeave(each, drain))
      : [];
    if (attachments.length > 0 || workloads.length < remaining.length) this.#recheckAt(graceEndMs);
    const { ignoreSystemJobs } = drain;
    return { remaining, workloads, isForced, isFinal, awaitsVolumes, attachments, ignoreSystemJobs };
  }

  #isNeededPlugin(allocation: Allocation, { workloads, isForced, awaitsVolumes, attachments }: NodeDrain): boolean {
    const plugins = this.#pluginsOf(allocation);
    if (plugins.length === 0 || !awaitsVolumes) return false;
    if (workloads.some(({ csiClaims }) => !isForced || csiClaims !== undefined)) return true;
    // It cannot wait for a volume that it uses itself.
    const awaited = attachments.filter((each) => !usesAttachment(allocation, each));
    if (plugins.some(({ id }) => awaited.some(({ pluginId }) => pluginId === id))) return true;
    return (
      allocation.csiClaims === undefined &&
      plugins.some(({ id, type }) => type !== 'node' && this.#isControllerNeeded(id))
    );
  }

  /** Whether another draining node would be left with a volume that no controller can detach. */
  #isControllerNeeded(id: string): boolean {
    const hasVolumes = (node: Node): boolean =>
      this.drainOf(node.id)?.attachments.some(({ pluginId, usesController }) => usesController && pluginId === id) ===
      true;
    const isNeeded =
      this.#neededControllers.get(id) ??
      (losesAllControllers(this.#reader, id) && [...this.#reader.find(NODES, 'draining', 'true')].some(hasVolumes));
    this.#neededControllers.set(id, isNeeded);
    return isNeeded;
  }

  #pluginsOf(allocation: Allocation): readonly CsiPlugin[] {
    const key = `${jobKey(jobKeyOf(allocation))}\0${allocation.jobModifyIndex}\0${allocation.taskGroup}`;
    const plugins =
      this.#plugins.get(key) ??
      groupOf(jobOfAllocation(this.#reader, allocation), allocation)?.tasks.flatMap(
        ({ csiPlugin }) => csiPlugin ?? [],
      ) ??
      [];
    this.#plugins.set(key, plugins);
    return plugins;
  }

  #chooseInJob(candidates: Some<Allocation>): readonly Allocation[] {
    // Its migrate block is unknown, and nothing could replace its allocations.
    if (isJobUnreadable(this.#reader, jobKeyOf(candidates[0]))) return [];
    const job = readJob(this.#reader, jobKeyOf(candidates[0]));
    // Allocations that will be stopped anyway are not rate-limited.
    if (job === undefined || job.stop) return candidates;
    const live = [...allocationsOfJob(this.#reader, job)].filter((each) => !isTerminalAllocation(each));
    const pools = groupBy(live, poolOf);
    return [...groupBy(candidates, poolOf)].flatMap(([pool, ofPool]) =>
      this.#chooseInPool(job, ofPool, pools.get(pool) ?? []),
    );
  }

  #chooseInPool(job: Job, candidates: Some<Allocation>, live: readonly Allocation[]): readonly Allocation[] {
    const group = groupOf(job, candidates[0]);
    if (group === undefined) return candidates;
    const groups = new Map<number, TaskGroup | undefined>();
    const isAvailable = (allocation: Allocation): boolean => {
      const { jobModifyIndex: version } = allocation;
      if (!groups.has(version)) groups.set(version, groupOf(jobOfAllocation(this.#reader, allocation), allocation));
      return this.#isAvailable(allocation, groups.get(version));
    };
    const successions = this.#successions(live, isAvailable);
    // An allocation that has or awaits a successor is already being moved, so it counts as gone.
    const counts = (each: Allocation): boolean => (successions.get(each.id) ?? 'none') === 'none';
    const chosen = groupMigrations(
      candidates.filter(counts).map((allocation) => ({ allocation, isAvailable: isAvailable(allocation) })),
      {
        desired: isCanary(candidates[0]) ? live.length : (group.count ?? 1),
        available: live.filter((each) => counts(each) && isAvailable(each)).length,
        maxParallel: group.migrate?.maxParallel ?? 1,
      },
    );
    const unhealthy = chosen.length === 0 ? live.find(isUnhealthy) : undefined;
    if (unhealthy !== undefined) for (const { nodeId } of candidates) this.halted.set(nodeId, unhealthy);
    for (const each of chosen) {
      if (each.awaitsSuccessor === true) this.steps.set(each, 'stops first');
      else if (startsReplacementFirst(job, group) && this.#mayServe(each)) this.steps.set(each, 'awaits successor');
    }
    return [...candidates.filter(({ id }) => successions.get(id) === 'healthy'), ...chosen];
  }

  /** Maps the ID of each allocation that awaits a successor to that successor's progress. Also records the waits. */
  #successions(
    live: readonly Allocation[],
    isAvailable: (allocation: Allocation) => boolean,
  ): ReadonlyMap<string, Succession> {
    const successions = new Map<string, Succession>();
    for (const allocation of live) {
      if (allocation.awaitsSuccessor !== true || isLeaving(allocation)) continue;
      const succession = successionOf(this.#reader, allocation, isAvailable);
      successions.set(allocation.id, succession);
      const isFailing = succession === 'failing';
      const waits = (isFailing || succession === 'starting') && !this.#isNodeLeaving(allocation.nodeId);
      if (waits && this.waits.get(allocation.nodeId)?.isFailing !== true)
        this.waits.set(allocation.nodeId, { allocation, isFailing });
    }
    return successions;
  }

  #mayServe(allocation: Allocation): boolean {
    return !isIdle(allocation) && !isCanary(allocation) && !this.#isNodeLeaving(allocation.nodeId);
  }

  /** @param group - the group in the allocation's version of the job */
  #isAvailable(allocation: Allocation, group: TaskGroup | undefined): boolean {
    if (isLeaving(allocation) || this.#isNodeLeaving(allocation.nodeId) || isUnhealthy(allocation)) return false;
    const fromMs = availableFromMs(allocation, group);
    this.#recheckAt(fromMs);
    return fromMs <= this.#nowMs;
  }

  /** Whether a node is gone, or about to lose all its allocations. */
  #isNodeLeaving(nodeId: string): boolean {
    const known = this.#leavingNodes.get(nodeId);
    if (known !== undefined) return known;
    const node = this.#reader.get(NODES, nodeId);
    const leaves = isGone(node) || (node?.drain !== undefined && this.drainOf(nodeId)?.isForced === true);
    this.#leavingNodes.set(nodeId, leaves);
    return leaves;
  }

  #mustLeave(allocation: Allocation, { ignoreSystemJobs }: Pick<NodeDrain, 'ignoreSystemJobs'>): boolean {
    return !ignoreSystemJobs || this.#typeOf(allocation) !== 'system';
  }

  #typeOf(allocation: Allocation): string {
    return readJob(this.#reader, jobKeyOf(allocation))?.type ?? allocation.jobType;
  }

  #recheckAt(atMs: number): void {
    if (atMs > this.#nowMs) this.recheckAtMs = Math.min(this.recheckAtMs, atMs);
  }
}

const groupOf = (job: Job | undefined, { taskGroup }: Allocation): TaskGroup | undefined =>
  job?.taskGroups.find(({ name }) => name === taskGroup);

const isLeaving = (allocation: Allocation): boolean =>
  allocation.desiredTransition?.migrate === true || isTerminalAllocation(allocation);

/** Allocations of such a node keep the status `running` until a scheduler has seen it. */
const isGone = (node: Node | undefined): boolean =>
  node === undefined || node.status === 'down' || node.status === 'disconnected';

const isUnhealthy = ({ deploymentStatus }: Allocation): boolean => deploymentStatus?.healthy === false;

const isCanary = ({ deploymentStatus }: Allocation): boolean => deploymentStatus?.canary === true;

/** Canaries take no live traffic before their promotion, so they cannot stand in for the others of their group. */
const poolOf = (allocation: Allocation): string =>
  `${isCanary(allocation) ? 'canary' : 'live'} ${allocation.taskGroup}`;

/** Chooses candidates so that at most `maxParallel` of the desired allocations are unavailable afterwards. */
function groupMigrations(candidates: readonly Candidate[], capacity: GroupCapacity): readonly Allocation[] {
  const { desired, available, maxParallel } = capacity;
  let budget = available - (desired - maxParallel);
  const chosen: Allocation[] = [];
  for (const { allocation, isAvailable } of candidates.toSorted(leastUsefulFirst)) {
    if (isAvailable) budget -= 1;
    // An allocation that is still warming up or restarting is already missing from the budget, but may be serving.
    if (budget >= 0 || isIdle(allocation)) chosen.push(allocation);
  }
  return chosen;
}

/** Whether the allocation is not serving and is not about to, so that migrating it costs no capacity. */
const isIdle = ({ clientStatus, deploymentStatus }: Allocation): boolean =>
  clientStatus !== 'running' && !(clientStatus === 'pending' && deploymentStatus?.healthy === true);

const usefulness = ({ allocation, isAvailable }: Candidate): number =>
  (isAvailable ? 2 : 0) + (allocation.deploymentStatus?.healthy === true ? 1 : 0);

/** Among equally useful allocations, one that has found no successor stays first. */
const leastUsefulFirst = (a: Candidate, b: Candidate): number =>
  usefulness(a) - usefulness(b) || Number(!a.allocation.awaitsSuccessor) - Number(!b.allocation.awaitsSuccessor);

const forcedSinceMs = (drain: DrainStrategy): number =>
  drainDeadlineMs(drain) ?? drain.updatedAtMs ?? drain.startedAtMs;
