import type { Allocation, Job, Node, TaskGroup } from '@steppe/domain';
import { allocationIndex, allocationName, isServerTerminal, isTerminalAllocation } from '@steppe/domain/internal';
import { rollingUpdate } from '../deployments/group-progress.js';
import type { JobDeployments } from '../deployments/job-deployments.js';
import { isNodeOf, isReady } from '../placement/candidate-nodes.js';
import { DESCRIPTIONS } from './descriptions.js';
import { isLostWhileStopping, nodeVerdict, unknownFrom } from './disconnect.js';
import { countsAgainst } from './failed-allocations.js';
import type { FollowUps } from './follow-ups.js';
import { oldVersion } from './old-version.js';
import { endOf, type PlacedVersion, type Stop, type StoppedAllocation, type VersionKey } from './reconciliation.js';
import { rescheduleDecision, SYSTEM_RESCHEDULE, type RescheduleContext } from './reschedule.js';
import { hasOutrunDrain } from './succeeded-work.js';
import { systemUpdateStep, type SystemUpdateStep } from './system-updates.js';
import { brokenFirst } from './update-limit.js';
import { versionChanges } from './version-changes.js';

/** An allocation to place on one specific node. */
export interface WantedOnNode {
  readonly node: Node;
  readonly group: TaskGroup;
  readonly name: string;
  /** Previous allocation with the same name on the same node. */
  readonly previous: Allocation | undefined;
  /** How to stop the previous allocation if the new one fits; absent if it has ended. */
  readonly previousStop: Stop | undefined;
  /** The version of the job that is placed; default: the current one. */
  readonly version?: PlacedVersion;
}

/** Changes to the allocations that a group already has. */
export interface SystemGroupChanges extends SystemUpdateStep {
  readonly group: TaskGroup;
  readonly inPlace: readonly Allocation[];
  /** Destructive updates. Only some of them are placed now, see `limit`. */
  readonly outdated: readonly WantedOnNode[];
  /** Number of allocations that already belong to the deployment. */
  readonly upToDate: number;
  /** Whether in-place updates wait for the deployment to be resumed. */
  readonly isFrozen: boolean;
}

/** Changes that bring a job to its desired state on every node. */
export interface SystemReconciliation {
  readonly stops: StoppedAllocation[];
  readonly notes: Allocation[];
  readonly groups: readonly SystemGroupChanges[];
  /** Missing allocations. */
  readonly wanted: readonly WantedOnNode[];
  /** Groups with an allocation that keeps running. */
  readonly running: Set<string>;
}

export interface SystemInput extends RescheduleContext {
  /** Whether a user has asked for the evaluation, which ends the backoff after failures. */
  readonly isRequested: boolean;
  /** `undefined` once the job is purged. */
  readonly job: Job | undefined;
  /** All allocations of the job, including terminal ones. */
  readonly allocations: readonly Allocation[];
  readonly deployments: JobDeployments;
  readonly nodes: Iterable<Node>;
  readonly node: (id: string) => Node | undefined;
  readonly jobOf: (allocation: VersionKey) => Job | undefined;
  readonly canStay: (allocation: Allocation, group: TaskGroup) => boolean;
  /** Whether the current version of a group rules out a node, however much room it has. */
  readonly excludes: (node: Node, group: TaskGroup) => boolean;
  readonly followUps: FollowUps;
}

/**
 * Reconciles the allocations of a system or sysbatch job with its desired state: `count` allocations of each group on
 * every node.
 */
export function reconcileSystem(input: SystemInput): SystemReconciliation {
  const { allocations, node } = input;
  const job = input.job?.stop === false ? input.job : undefined;
  const result: SystemReconciliation = { stops: [], notes: [], groups: [], wanted: [], running: new Set() };
  const taken = new Map<string, Allocation>();
  const outdated: Allocation[] = [];
  for (const allocation of allocations) {
    if (isLostWhileStopping(allocation, node(allocation.nodeId))) {
      result.stops.push({ allocation, stop: { desiredDescription: DESCRIPTIONS.lost, clientStatus: 'lost' } });
    }
    const group = job?.taskGroups.find(({ name }) => name === allocation.taskGroup);
    if (isTerminalAllocation(allocation)) {
      if (
        job !== undefined &&
        (keepsSlot(allocation, job, input.deployments) || applyBackoff(allocation, job, input, result))
      )
        taken.set(placeOf(allocation), allocation);
      continue;
    }
    const isOutdated = examine(allocation, group, job, input, result);
    if (isOutdated === undefined) continue;
    taken.set(placeOf(allocation), allocation);
    if (isOutdated) outdated.push(allocation);
    else result.running.add(allocation.taskGroup);
  }
  if (job === undefined) return result;
  const wanted = missingAllocations(job, taken, input);
  const known = [...taken.values()];
  const groups = job.taskGroups.map((group) => groupChanges({ job, group, known, outdated, wanted }, input));
  return { ...result, groups, wanted };
}

const placeOf = ({ nodeId, name }: Allocation): string => `${nodeId}\0${name}`;

/** Whether an allocation that has ended is not replaced on its node. */
function keepsSlot(allocation: Allocation, job: Job, { current }: JobDeployments): boolean {
  const { clientStatus, desiredTransition, jobModifyIndex } = allocation;
  if (jobModifyIndex !== job.jobModifyIndex) return false;
  if (isServerTerminal(allocation)) return job.type === 'sysbatch' && hasOutrunDrain(allocation);
  if (desiredTransition?.forceReschedule === true) return false;
  // Finished sysbatch allocations run again only if their job changes.
  if (job.type === 'sysbatch') return clientStatus === 'complete' || clientStatus === 'failed';
  // A failure fails the deployment, and only a new version replaces its failed allocations.
  return countsAgainst(allocation, current);
}

/** Whether a failed allocation of a system job keeps its slot for now. Schedules its replacement if so. */
function applyBackoff(failed: Allocation, job: Job, input: SystemInput, result: SystemReconciliation): boolean {
  const getsNewVersion = failed.jobModifyIndex !== job.jobModifyIndex && input.deployments.current?.status !== 'failed';
  if (job.type !== 'system' || input.isRequested || isServerTerminal(failed) || getsNewVersion) return false;
  // The follow-up may be that of an earlier disconnect.
  const isScheduled = input.evaluation(failed.followupEvalId)?.triggeredBy === 'alloc-reschedule';
  const decision = rescheduleDecision(
    isScheduled ? failed : { ...failed, followupEvalId: '' },
    SYSTEM_RESCHEDULE,
    input,
  );
  if (decision.kind !== 'later') return false;
  if (!isScheduled) result.notes.push({ ...failed, followupEvalId: input.followUps.reschedule(decision.dueMs) });
  return true;
}

/** @returns whether the allocation has an outdated version to update; `undefined` if it stops */
function examine(
  allocation: Allocation,
  group: TaskGroup | undefined,
  job: Job | undefined,
  { node, nowMs, followUps, excludes, deployments }: SystemInput,
  result: SystemReconciliation,
): boolean | undefined {
  const stop = (reason: Stop): undefined => void result.stops.push({ allocation, stop: reason });
  const home = node(allocation.nodeId);
  if (job === undefined || group === undefined || allocationIndex(allocation) >= (group.count ?? 1)) {
    return stop(endOf(allocation, node));
  }
  switch (nodeVerdict(allocation, home, group, nowMs)) {
    case 'lost':
      return stop({ desiredDescription: DESCRIPTIONS.lost, clientStatus: 'lost' });
    case 'gives up':
    case 'migrates':
      return stop(endOf(allocation, node, DESCRIPTIONS.tainted));
    case 'disconnects': {
      const lostAfterMs = group.disconnect?.lostAfterMs ?? 0;
      const endsByItself = lostAfterMs > 0 && group.disconnect?.replace !== false;
      const followup = endsByItself ? { followupEvalId: followUps.disconnect(nowMs + lostAfterMs) } : {};
      result.notes.push({ ...unknownFrom(allocation, nowMs), ...followup });
      return false;
    }
    case 'unknown':
      return false;
    case 'stays':
      break;
  }
  if (home === undefined || !isNodeOf(home, job)) return stop(endOf(allocation, node));
  if (allocation.jobModifyIndex === job.jobModifyIndex) return false;
  if (!isRejected(job, group, deployments) && excludes(home, group)) return stop(endOf(allocation, node));
  // A node that is not ready gets no new allocations, so an old version is kept there.
  return isReady(home);
}

/** Allocations that are missing on nodes. */
function missingAllocations(
  job: Job,
  taken: ReadonlyMap<string, Allocation>,
  input: SystemInput,
): readonly WantedOnNode[] {
  const { allocations, nodes } = input;
  const fallbacks = new Map(job.taskGroups.map((group) => [group, fallbackOf(job, group, input)]));
  // The last allocation in each slot. If the slot is free now, it is terminal or this plan stops it.
  const last = new Map(
    allocations.toSorted((a, b) => a.createIndex - b.createIndex).map((each) => [placeOf(each), each]),
  );
  const wanted: WantedOnNode[] = [];
  for (const node of nodes) {
    if (!isReady(node) || !isNodeOf(node, job)) continue;
    for (const group of job.taskGroups) {
      const fallback = fallbacks.get(group);
      if (fallback !== undefined && !isNodeOf(node, fallback.version.job)) continue;
      for (let index = 0; index < (group.count ?? 1); index += 1) {
        const name = allocationName(job.id, group.name, index);
        const place = `${node.id}\0${name}`;
        if (taken.has(place)) continue;
        wanted.push({ node, group, name, previous: last.get(place), previousStop: undefined, ...fallback });
      }
    }
  }
  return wanted;
}

const isRejected = (job: Job, group: TaskGroup, { current }: JobDeployments): boolean =>
  current?.status === 'failed' && rollingUpdate(job, group) !== undefined;

/** After a failed deployment, new allocations get the last version that was deployed, or else the oldest that runs. */
function fallbackOf(job: Job, group: TaskGroup, input: SystemInput): ReturnType<typeof oldVersion> {
  if (!isRejected(job, group, input.deployments)) return undefined;
  const { earlier } = input.deployments;
  const running = input.allocations.filter((each) => each.taskGroup === group.name && !isTerminalAllocation(each));
  const source =
    earlier.find(({ status, taskGroups }) => status === 'successful' && group.name in taskGroups) ??
    running.toSorted((a, b) => a.jobModifyIndex - b.jobModifyIndex)[0];
  return source && oldVersion({ jobModifyIndex: source.jobModifyIndex, deploymentId: '' }, { ...input, job, group });
}

interface GroupParts {
  readonly job: Job;
  readonly group: TaskGroup;
  /** Allocations that keep their slot on their node. */
  readonly known: readonly Allocation[];
  /** The allocations in `known` that have an older version of the job. */
  readonly outdated: readonly Allocation[];
  readonly wanted: readonly WantedOnNode[];
}

function groupChanges({ job, group, known, outdated, wanted }: GroupParts, input: SystemInput): SystemGroupChanges {
  const isOwn = ({ taskGroup }: Allocation): boolean => taskGroup === group.name;
  const changes = versionChanges(outdated.filter(isOwn), { ...input, job, group });
  const { inPlace, destructive } = changes;
  const updates = inPlace.length + destructive.length;
  const missing = wanted.filter((each) => each.group === group).length;
  const allocations = known.filter(isOwn);
  const { deployments } = input;
  const step = systemUpdateStep({ job, group, deployments, allocations, updates, missing }, changes);
  const previousStop: Stop = { desiredDescription: DESCRIPTIONS.updating };
  return {
    ...step,
    group,
    inPlace,
    isFrozen: changes.frozen > 0,
    outdated: brokenFirst(destructive).flatMap((previous) => {
      const home = input.node(previous.nodeId);
      return home === undefined ? [] : { node: home, group, name: previous.name, previous, previousStop };
    }),
    // An allocation on a disconnected node cannot report its health.
    upToDate: allocations.filter(
      (each) => each.deploymentId === deployments.current?.id && each.clientStatus !== 'unknown',
    ).length,
  };
}
