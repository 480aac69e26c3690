import type { Allocation, Job, Plan, PlanResult, TaskGroup } from '@steppe/domain';
import { isCanarying, isTerminalAllocation } from '@steppe/domain/internal';
import { jobDeployments } from '../deployments/job-deployments.js';
import { DESCRIPTIONS } from '../reconcile/descriptions.js';
import type { SchedulingState } from '../state/scheduling-state.js';

/**
 * Lists the update limits that a plan violates; empty if none.
 * @param planned - states that the plan may be based on: a retried plan sees a newer state than its evaluation did
 * @param after - the state right after the plan was applied
 */
export function brokenLimits(
  planned: readonly [SchedulingState, ...SchedulingState[]],
  { job: { namespace, id } }: Plan,
  result: PlanResult,
  after: SchedulingState,
): readonly string[] {
  const job = planned[0].job(namespace, id);
  if (job === undefined || job.stop || job.type !== 'service') return [];
  return job.taskGroups.flatMap((group) => [
    // Only what all of these states forbid is a violation.
    ...(planned.map((state) => tooManyUpdates(state, job, group, result)).find(({ length }) => length === 0) ??
      tooManyUpdates(planned[0], job, group, result)),
    ...(planned
      .flatMap((state) => state.job(namespace, id)?.taskGroups.filter(({ name }) => name === group.name) ?? [])
      .map((version) => tooManyAllocations(after, job, version))
      .find(({ length }) => length === 0) ?? tooManyAllocations(after, job, group)),
  ]);
}

/** One plan replaces no more allocations of an older version than may be replaced at the same time. */
function tooManyUpdates(
  state: SchedulingState,
  job: Job,
  { name, update }: TaskGroup,
  { nodeUpdate }: PlanResult,
): readonly string[] {
  if (update === undefined || update.maxParallel === 0) return [];
  const allocations = state.allocationsOfJob(job.namespace, job.id).filter(({ taskGroup }) => taskGroup === name);
  const updated = Object.values(nodeUpdate)
    .flat()
    .filter(({ desiredDescription }) => desiredDescription === DESCRIPTIONS.updating)
    .filter(({ allocationId }) => allocations.some((each) => each.id === allocationId));
  const limit = mayBeUpdated(state, job, { name, maxParallel: update.maxParallel, allocations });
  return updated.length <= limit ? [] : [`${job.id} updates ${updated.length} allocations, but may only ${limit}`];
}

function mayBeUpdated(
  state: SchedulingState,
  job: Job,
  { name, maxParallel, allocations }: { name: string; maxParallel: number; allocations: readonly Allocation[] },
): number {
  const { current } = jobDeployments(job, state.deploymentsOfJob(job.namespace, job.id));
  if (current === undefined) return maxParallel;
  if (current.status !== 'running' || isCanarying(current.taskGroups[name])) return 0;
  const undecided = allocations.filter(
    (each) =>
      each.deploymentId === current.id && !isTerminalAllocation(each) && each.deploymentStatus?.healthy === undefined,
  );
  return Math.max(0, maxParallel - undecided.length);
}

/** No group ever has more allocations than it wants, besides its canaries. A lower count applies at the promotion. */
function tooManyAllocations(state: SchedulingState, job: Job, { name, count, update }: TaskGroup): readonly string[] {
  const live = state
    .allocationsOfJob(job.namespace, job.id)
    .filter((each) => each.taskGroup === name && !isTerminalAllocation(each) && each.clientStatus !== 'unknown');
  const { current } = jobDeployments(job, state.deploymentsOfJob(job.namespace, job.id));
  const earlier = (isCanarying(current?.taskGroups[name]) ? live : []).map(({ jobModifyIndex }) => {
    const version = state.jobVersion(job.namespace, job.id, jobModifyIndex);
    return version?.taskGroups.find((group) => group.name === name)?.count ?? 0;
  });
  const most = Math.max(count ?? 1, ...earlier) + (update?.canary ?? 0);
  return live.length <= most ? [] : [`${job.id} has ${live.length} allocations, but may only have ${most}`];
}
