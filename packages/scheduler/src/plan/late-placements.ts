import type { Allocation, Plan } from '@steppe/domain';
import type { SchedulingState } from '../state/scheduling-state.js';

type Placements = Pick<Plan, 'job' | 'nodeAllocation'>;
type Refusal = readonly [nodeId: string, reason: string];

/** Finds nodes on which a plan places what a change of the job or its allocations has made pointless since. */
export const latePlacements = (state: SchedulingState, plan: Placements): ReadonlyMap<string, string> =>
  new Map([...promotedCanaries(state, plan), ...droppedVersions(state, plan), ...collectedPredecessors(state, plan)]);

/** Nothing would promote a canary of a group that has been promoted. */
function promotedCanaries(
  state: SchedulingState,
  { job: { namespace, id }, nodeAllocation }: Placements,
): readonly Refusal[] {
  // Only new allocations have no index yet.
  const canaries = Object.values(nodeAllocation)
    .flat()
    .filter(({ createIndex, deploymentStatus }) => createIndex === 0 && deploymentStatus?.canary === true);
  const deployments = canaries.length === 0 ? [] : state.deploymentsOfJob(namespace, id);
  const isLate = ({ deploymentId, taskGroup }: Allocation): boolean =>
    deployments.some((each) => each.id === deploymentId && each.taskGroups[taskGroup]?.promoted === true);
  return canaries.filter(isLate).map(({ nodeId, name }) => [nodeId, `canary "${name}" is no longer needed`]);
}

/** An allocation would have no specification if newer versions have displaced its own. */
function droppedVersions(
  state: SchedulingState,
  { job: { namespace, id }, nodeAllocation }: Placements,
): readonly Refusal[] {
  const newest = state.job(namespace, id)?.jobModifyIndex ?? 0;
  const isLate = ({ id: allocationId, nodeId, jobModifyIndex }: Allocation): boolean =>
    jobModifyIndex < newest &&
    state.jobVersion(namespace, id, jobModifyIndex) === undefined &&
    !state.allocationsOfNode(nodeId).some((each) => each.id === allocationId && each.jobModifyIndex === jobModifyIndex);
  return Object.values(nodeAllocation)
    .flat()
    .filter(isLate)
    .map(({ nodeId, name }) => [nodeId, `the job version of "${name}" no longer exists`]);
}

/** Garbage collection may have deleted the predecessor of a new allocation since the scheduler read it. */
function collectedPredecessors(
  state: SchedulingState,
  { job: { namespace, id }, nodeAllocation }: Placements,
): readonly Refusal[] {
  const successors = Object.values(nodeAllocation)
    .flat()
    .filter(({ createIndex, previousAllocation }) => createIndex === 0 && previousAllocation !== '');
  if (successors.length === 0) return [];
  const stored = new Set(state.allocationsOfJob(namespace, id).map((each) => each.id));
  return successors
    .filter((each) => !stored.has(each.previousAllocation) && !stored.has(each.id))
    .map(({ nodeId, name }) => [nodeId, `the predecessor of "${name}" no longer exists`]);
}
