import type { Allocation, Node, Plan, PlanResult } from '@steppe/domain';
import { isClientTerminal, isNoOp, isTerminalAllocation } from '@steppe/domain';
import { fitProblem } from '../resources/node-fit.js';
import type { SchedulingState } from '../state/scheduling-state.js';
import { duplicateAllocations } from './duplicate-allocations.js';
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
  plan: Plan,
  refused: ReadonlyMap<string, string> = refusedNodes(state, plan),
): EvaluatedPlan {
  const refusals = new Map([...volumeConflicts(state, plan), ...refused]);
  // Rejecting one node may keep an allocation that the plan was to replace on another.
  for (
    let duplicates = duplicateAllocations(state, plan, refusals);
    duplicates.size > 0;
    duplicates = duplicateAllocations(state, plan, refusals)
  ) {
    for (const [nodeId, reason] of duplicates) refusals.set(nodeId, reason);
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

function refusedNodes(state: SchedulingState, plan: Plan): ReadonlyMap<string, string> {
  const problems = Object.keys(plan.nodeAllocation).map(
    (nodeId) => [nodeId, nodeProblem(state, plan, nodeId)] as const,
  );
  return new Map(problems.filter((each): each is readonly [string, string] => each[1] !== undefined));
}

/** Why a node rejects its part of a plan; `undefined` if it accepts it. */
export function nodeProblem(state: SchedulingState, plan: Plan, nodeId: string): string | undefined {
  const ofNode = state.allocationsOfNode(nodeId);
  const planned = plan.nodeAllocation[nodeId] ?? [];
  const plannedIds = new Set(planned.map(({ id }) => id));
  const known = new Map(ofNode.filter(({ id }) => plannedIds.has(id)).map((allocation) => [allocation.id, allocation]));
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
  if (node.status !== 'ready') return 'node is not ready for placements';
  // It has already reported its allocations, and would not do so again.
  if (placed.some(({ id, clientStatus }) => clientStatus === 'unknown' && known.get(id)?.clientStatus !== 'unknown')) {
    return 'node is connected again';
  }
  return readyNodeProblem(plan, node, ofNode, placed);
}

/** Whether the allocation is lost, or waits for its node without being replaced. */
function isForDownNode(state: SchedulingState, allocation: Allocation): boolean {
  if (allocation.clientStatus === 'lost') return true;
  const { namespace, jobId, jobModifyIndex, taskGroup, clientStatus } = allocation;
  const job = state.jobVersion(namespace, jobId, jobModifyIndex) ?? state.job(namespace, jobId);
  const group = job?.taskGroups.find(({ name }) => name === taskGroup);
  return clientStatus === 'unknown' && group?.disconnect?.replace === false;
}

function readyNodeProblem(
  plan: Plan,
  node: Node,
  known: readonly Allocation[],
  placed: readonly Allocation[],
): string | undefined {
  const live = known.filter((allocation) => !isTerminalAllocation(allocation));
  const placedIds = new Set(placed.map(({ id }) => id));
  // These allocations already have their resources.
  if (live.filter(({ id }) => placedIds.has(id)).length === placedIds.size) return undefined;
  if (node.schedulingEligibility !== 'eligible' || node.drain !== undefined) return 'node is not eligible';
  const gone = new Set([
    ...[...(plan.nodeUpdate[node.id] ?? []), ...(plan.nodePreemptions?.[node.id] ?? [])].map(
      ({ allocationId }) => allocationId,
    ),
    ...placedIds,
  ]);
  const staying = live.filter(({ id }) => !gone.has(id));
  return fitProblem(node, [...staying, ...placed.filter((allocation) => !isTerminalAllocation(allocation))]);
}
