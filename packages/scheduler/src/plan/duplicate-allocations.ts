import type { Allocation, Plan } from '@steppe/domain';
import { isTerminalAllocation } from '@steppe/domain';
import type { SchedulingState } from '../state/scheduling-state.js';

/**
 * Finds nodes on which a plan places an allocation with the name of another live one. This happens if another worker
 * processed the same evaluation, or if the old allocation is not stopped after all.
 *
 * Differs from Nomad, where a late worker and its successor can both place the allocation.
 * @param refused - nodes that reject their part of the plan
 */
export function duplicateAllocations(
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
  const known = state.allocationsOfJob(job.namespace, job.id);
  const changed = new Set([...stopped.map(({ allocationId }) => allocationId), ...placed.map(({ id }) => id)]);
  const names = new Set(known.filter((each) => !changed.has(each.id) && isPresent(each)).map(slotOf));
  const knownIds = new Set(known.map(({ id }) => id));
  for (const each of placed) if (knownIds.has(each.id) && isPresent(each)) names.add(slotOf(each));
  const duplicates = new Map<string, string>();
  for (const each of placed) {
    if (knownIds.has(each.id)) continue;
    if (names.has(slotOf(each))) duplicates.set(each.nodeId, `allocation "${each.name}" already exists`);
    names.add(slotOf(each));
  }
  return duplicates;
}

/** Whether the allocation is live and its node is connected. */
const isPresent = (allocation: Allocation): boolean =>
  !isTerminalAllocation(allocation) && allocation.clientStatus !== 'unknown';

/**
 * Key that live allocations must not share: the name, and for system jobs the node as well. A canary has the name of an
 * allocation that it will replace.
 */
function slotOf({ name, nodeId, jobType, deploymentStatus }: Allocation): string {
  if (jobType === 'system' || jobType === 'sysbatch') return `${nodeId}\0${name}`;
  return deploymentStatus?.canary === true ? `${name}\0canary` : name;
}
