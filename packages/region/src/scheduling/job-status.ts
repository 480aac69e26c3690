import type { Allocation, Deployment, Evaluation, Job } from '@steppe/domain';
import {
  isTerminalAllocation,
  isActiveDeployment,
  isTerminalEvaluation,
  type JobStatus,
  isLaunchedOnly,
} from '@steppe/domain/internal';

/** Status of a job, derived from its deployments, allocations and evaluations. */
export function jobStatus(
  job: Pick<Job, 'type' | 'stop'> & Partial<Pick<Job, 'periodic' | 'parameterized' | 'dispatched'>>,
  allocations: Iterable<Pick<Allocation, 'desiredStatus' | 'clientStatus'>>,
  evaluations: Iterable<Pick<Evaluation, 'status'>>,
  deployments: Iterable<Pick<Deployment, 'status'>> = [],
): JobStatus {
  const { type, stop } = job;
  if (type === 'system' || isLaunchedOnly(job)) return stop ? 'dead' : 'running';
  for (const deployment of deployments) {
    if (isActiveDeployment(deployment)) return 'running';
  }
  for (const allocation of allocations) {
    if (!isTerminalAllocation(allocation)) return 'running';
  }
  let hasEvaluations = false;
  for (const evaluation of evaluations) {
    if (!isTerminalEvaluation(evaluation)) return 'pending';
    hasEvaluations = true;
  }
  return hasEvaluations || stop ? 'dead' : 'pending';
}
