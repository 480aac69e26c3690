import type { Allocation, Node, Plan, PlanResult } from '@steppe/domain';
import { isClientTerminal, isNoOp, isTerminalAllocation } from '@steppe/domain/internal';
import { claimConflicts, withClaims } from '../csi/plan-claims.js';
import { isKeptOffByPressure } from '../placement/disk-relief.js';
import { DESCRIPTIONS } from '../reconcile/descriptions.js';
import { fitProblem } from '../resources/node-fit.js';
import type { SchedulingState } from '../state/scheduling-state.js';
import { ingressProblem } from './ingress-problem.js';
import { latePlacements } from './late-placements.js';
import { withSuccessorMark } from './plan-writes.js';
import { volumeConflicts } from './volume-conflicts.js';

/** The part of a plan that can be committed, and why the rest was rejected. */
export interface EvaluatedPlan {
  /** `allocIndex` is 0 until the result is written. */
  readonly result: PlanResult;
  /** Reasons by node id. */
  readonly refusals: ReadonlyMap<string, string>;
}

/**
 * Checks a plan against a newer state than the one it was based on. A node that rejects the plan gets none of its
 * changes; an all-at-once plan is then rejected entirely.
 * @param refused - nodes that reject the plan, with reasons from {@link nodeProblem}
 */
export function evaluatePlan(
  state: SchedulingState,
  submitted: Plan,
  refused: ReadonlyMap<string, string> = refusedNodes(state, submitted),
): EvaluatedPlan {
  const plan = withClaims(state, submitted);
  const refusals = new Map([...volumeConflicts(state, plan), ...latePlacements(state, plan), ...refused]);
  // A replacement and the stop of its predecessor may be on different nodes, and neither is committed without the other.
  for (let size = -1; size < refusals.size; ) {
    ({ size } = refusals);
    for (const nodeId of nodesOfPredecessors(plan, refusals)) refusals.set(nodeId, 'a replacement was rejected');
    for (const [nodeId, reason] of duplicateAllocations(state, plan, refusals)) refusals.set(nodeId, reason);
    for (const [nodeId, reason] of claimConflicts(state, plan, refusals)) refusals.set(nodeId, reason);
  }
  const isNothingLeft = plan.allAtOnce && refusals.size > 0;
  const kept = <T>(byNode: Readonly<Record<string, T>>): Readonly<Record<string, T>> =>
    isNothingLeft ? {} : Object.fromEntries(Object.entries(byNode).filter(([nodeId]) => !refusals.has(nodeId)));
  const nodeUpdate = kept(plan.nodeUpdate);
  const nodeAllocation = kept(plan.nodeAllocation);
  // If the whole plan is rejected, the next attempt recomputes the deployment changes.
  const isRefused = refusals.size > 0 && isNoOp({ nodeUpdate, nodeAllocation });
  const { deployment, deploymentUpdates } = isRefused ? { deployment: undefined, deploymentUpdates: undefined } : plan;
  return {
    refusals,
    result: {
      nodeUpdate,
      nodeAllocation,
      ...(deployment === undefined ? {} : { deployment }),
      ...(deploymentUpdates === undefined ? {} : { deploymentUpdates }),
      ...(plan.nodePreemptions && { nodePreemptions: kept(plan.nodePreemptions) }),
      rejectedNodes: [...refusals.keys()],
      refreshIndex: refusals.size > 0 ? state.placementIndex || state.index : 0,
      allocIndex: 0,
    },
  };
}

/** Stops that a plan makes only because it has found a node for the replacement. */
const CONDITIONAL_STOPS: ReadonlySet<string> = new Set([DESCRIPTIONS.updating, DESCRIPTIONS.rescheduled]);

/** The other nodes on which the plan stops an allocation in favour of one that is rejected. */
function nodesOfPredecessors(
  { nodeAllocation, nodeUpdate }: Plan,
  refused: ReadonlyMap<string, string>,
): readonly string[] {
  const rejected = [...refused.keys()].flatMap((nodeId) => nodeAllocation[nodeId] ?? []);
  const ids = new Set(rejected.map(({ previousAllocation }) => previousAllocation));
  if (ids.size === 0) return [];
  return Object.keys(nodeUpdate).filter(
    (nodeId) =>
      !refused.has(nodeId) &&
      nodeUpdate[nodeId]?.some((stop) => ids.has(stop.allocationId) && CONDITIONAL_STOPS.has(stop.desiredDescription)),
  );
}

function refusedNodes(state: SchedulingState, plan: Plan): ReadonlyMap<string, string> {
  const problems = Object.keys(plan.nodeAllocation).map(
    (nodeId) => [nodeId, nodeProblem(state, plan, nodeId)] as const,
  );
  return new Map(problems.filter((each): each is readonly [string, string] => each[1] !== undefined));
}

/** Why a node rejects its part of a plan; `undefined` if it accepts it. */
export function nodeProblem(state: SchedulingState, plan: Plan, nodeId: string): string | undefined {
  const planned = plan.nodeAllocation[nodeId] ?? [];
  const plannedIds = new Set(planned.map(({ id }) => id));
  const { known, live } = splitAllocations(state.allocationsOfNode(nodeId), plannedIds);
  // Differs from Nomad: updates to terminal allocations are accepted whatever the state of their node.
  const placed = planned.filter(({ id }) => {
    const before = known.get(id);
    return before === undefined || !isClientTerminal(before);
  });
  // Stopping is always allowed.
  if (placed.length === 0) return undefined;
  const node = state.node(nodeId);
  if (node === undefined) return 'node does not exist';
  if (node.status === 'disconnected') {
    return placed.every(({ clientStatus }) => clientStatus === 'unknown')
      ? undefined
      : 'node is disconnected and contains invalid updates';
  }
  if (node.status === 'down') {
    return placed.every((allocation) => isForDownNode(state, allocation))
      ? undefined
      : 'node is down and contains invalid updates';
  }
  // A node that has just reconnected runs its allocations, so these can be updated in place.
  if (node.status !== 'ready' && !placed.every(({ id }) => known.has(id))) return 'node is not ready for placements';
  // It has already reported its allocations, and would not do so again.
  if (placed.some(({ id, clientStatus }) => clientStatus === 'unknown' && known.get(id)?.clientStatus !== 'unknown')) {
    return 'node is connected again';
  }
  // The others already have their resources.
  const added = placed.filter(({ id }) => !known.has(id));
  return readyNodeProblem(state, plan, node, { live, added });
}

/** Finds the allocations that a plan changes and those that are live in one pass, because most may have ended long ago. */
function splitAllocations(
  all: readonly Allocation[],
  plannedIds: ReadonlySet<string>,
): { readonly known: ReadonlyMap<string, Allocation>; readonly live: readonly Allocation[] } {
  const known = new Map<string, Allocation>();
  const live: Allocation[] = [];
  for (const each of all) {
    if (plannedIds.has(each.id)) known.set(each.id, each);
    if (!isTerminalAllocation(each)) live.push(each);
  }
  return { known, live };
}

/** Whether the allocation is lost, or waits for its node without being replaced. */
function isForDownNode(state: SchedulingState, allocation: Allocation): boolean {
  if (allocation.clientStatus === 'lost') return true;
  const { namespace, jobId, jobModifyIndex, taskGroup, clientStatus } = allocation;
  const versions = [state.jobVersion(namespace, jobId, jobModifyIndex), state.job(namespace, jobId)];
  const groups = versions.map((job) => job?.taskGroups.find(({ name }) => name === taskGroup));
  return clientStatus === 'unknown' && groups.some((group) => group?.disconnect?.replace === false);
}

function readyNodeProblem(
  state: SchedulingState,
  plan: Plan,
  node: Node,
  { live, added }: Readonly<Record<'live' | 'added', readonly Allocation[]>>,
): string | undefined {
  if (added.length === 0) return undefined;
  if (node.schedulingEligibility !== 'eligible' || node.drain !== undefined) return 'node is not eligible';
  if (added.some((each) => isKeptOffByPressure(node, each, state))) return 'node is under disk pressure';
  const stops = [...(plan.nodeUpdate[node.id] ?? []), ...(plan.nodePreemptions?.[node.id] ?? [])];
  const gone = new Set(stops.map(({ allocationId }) => allocationId));
  const starting = added.filter((each) => !isTerminalAllocation(each));
  const staying = live.filter(({ id }) => !gone.has(id));
  return fitProblem(node, starting, staying) ?? ingressProblem(state, plan, node, { live, staying, added: starting });
}

/**
 * Finds nodes on which a plan places an allocation with the name of another live one. This happens if another worker
 * processed the same evaluation, or if the old allocation is not stopped after all.
 *
 * Differs from Nomad, where a late worker and its successor can both place the allocation.
 * @param refused - nodes that reject their part of the plan
 */
function duplicateAllocations(
  state: SchedulingState,
  { job, nodeUpdate, nodeAllocation }: Plan,
  refused: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  const isAccepted = ([nodeId]: readonly [string, unknown]): boolean => !refused.has(nodeId);
  const stopped = Object.entries(nodeUpdate)
    .filter(isAccepted)
    .flatMap(([, stops]) => stops);
  const placed = Object.entries(nodeAllocation)
    .filter(isAccepted)
    .flatMap(([, allocations]) => allocations);
  const changed = new Set([...stopped.map(({ allocationId }) => allocationId), ...placed.map(({ id }) => id)]);
  const { known, live } = splitAllocations(state.allocationsOfJob(job.namespace, job.id), changed);
  const names = new Set(live.filter((each) => !changed.has(each.id) && isPresent(each)).map(slotOf));
  for (const each of placed) {
    const before = known.get(each.id);
    if (before !== undefined && isPresent(withSuccessorMark(before, each))) names.add(slotOf(each));
  }
  const duplicates = new Map<string, string>();
  for (const each of placed) {
    if (known.has(each.id)) continue;
    if (names.has(slotOf(each))) duplicates.set(each.nodeId, `allocation "${each.name}" already exists`);
    names.add(slotOf(each));
  }
  return duplicates;
}

/** Whether the allocation is live, its node is connected, and it does not offer its name to a successor. */
const isPresent = (allocation: Allocation): boolean =>
  !isTerminalAllocation(allocation) && allocation.clientStatus !== 'unknown' && allocation.awaitsSuccessor !== true;

/**
 * Key that live allocations must not share: the name, and for system jobs the node as well. A canary has the name of an
 * allocation that it will replace.
 */
function slotOf({ name, nodeId, jobType, deploymentStatus }: Allocation): string {
  if (jobType === 'system' || jobType === 'sysbatch') return `${nodeId}\0${name}`;
  return deploymentStatus?.canary === true ? `${name}\0canary` : name;
}
