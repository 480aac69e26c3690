import type { Allocation, Plan } from '@steppe/domain';
import { groupFinder } from '../plan/volume-conflicts.js';
import { allocationFinder } from '../state/allocation-finder.js';
import type { SchedulingState } from '../state/scheduling-state.js';
import { ClaimLedger } from './claim-ledger.js';
import { claimsFor } from './claims.js';
import { obstacleReason } from './obstacle-reason.js';

/** Derives the claims of a plan's allocations from their job, so that no scheduler can leave them out. */
export function withClaims(state: SchedulingState, plan: Plan): Plan {
  const groupOf = groupFinder(state);
  const claiming = (allocation: Allocation): Allocation => {
    const group = groupOf(allocation);
    const csiClaims = group && claimsFor(group, allocation.name);
    return csiClaims === allocation.csiClaims ? allocation : { ...allocation, csiClaims };
  };
  const byNode = Object.entries(plan.nodeAllocation);
  if (byNode.every(([, placed]) => placed.every((each) => claiming(each) === each))) return plan;
  return { ...plan, nodeAllocation: Object.fromEntries(byNode.map(([id, placed]) => [id, placed.map(claiming)])) };
}

/**
 * Finds nodes on which a new allocation cannot claim its CSI volumes.
 * @param refused - nodes that reject their part of the plan, whose allocations therefore keep their claims
 */
export function claimConflicts(
  state: SchedulingState,
  { job, nodeAllocation, nodeUpdate, nodePreemptions = {} }: Plan,
  refused: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  const accepted = <T>(byNode: Readonly<Record<string, readonly T[]>>): readonly T[] =>
    Object.entries(byNode).flatMap(([nodeId, items]) => (refused.has(nodeId) ? [] : items));
  const conflicts = new Map<string, string>();
  const claiming = accepted(nodeAllocation).filter(({ csiClaims }) => csiClaims !== undefined);
  if (claiming.length === 0) return conflicts;
  const stops = [...accepted(nodeUpdate), ...accepted(nodePreemptions)];
  const ledger = new ClaimLedger(state, job.namespace, new Set(stops.map(({ allocationId }) => allocationId)));
  const known = allocationFinder(state, job.namespace, job.id);
  for (const allocation of claiming) {
    const { id, nodeId, csiClaims = [] } = allocation;
    const node = state.node(nodeId);
    if (node === undefined || known(id) !== undefined) continue;
    const obstacle = ledger.obstacle(node, csiClaims);
    if (obstacle === undefined) ledger.add(allocation);
    else
      conflicts.set(
        nodeId,
        obstacleReason(obstacle, () => 'the node'),
      );
  }
  return conflicts;
}
