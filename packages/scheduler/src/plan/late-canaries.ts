import type { Allocation, Plan } from '@steppe/domain';
import type { SchedulingState } from '../state/scheduling-state.js';

/** Finds nodes on which a plan places a canary of a group that has been promoted since. Nothing would promote that canary. */
export function lateCanaries(
  state: SchedulingState,
  { job: { namespace, id }, nodeAllocation }: Pick<Plan, 'job' | 'nodeAllocation'>,
): ReadonlyMap<string, string> {
  // Only new allocations have no index yet.
  const canaries = Object.values(nodeAllocation)
    .flat()
    .filter(({ createIndex, deploymentStatus }) => createIndex === 0 && deploymentStatus?.canary === true);
  const deployments = canaries.length === 0 ? [] : (state.deploymentsOfJob?.(namespace, id) ?? []);
  const isLate = ({ deploymentId, taskGroup }: Allocation): boolean =>
    deployments.some((each) => each.id === deploymentId && each.taskGroups[taskGroup]?.promoted === true);
  return new Map(canaries.filter(isLate).map(({ nodeId, name }) => [nodeId, `canary "${name}" is no longer needed`]));
}
