import type { Deployment, DeploymentUpdate, Job } from '@steppe/domain';
import { DEPLOYMENT_TEXTS, isActiveDeployment } from '@steppe/domain/internal';
import { hasSucceeded } from './group-progress.js';
import type { JobDeployments } from './job-deployments.js';

/** Cancels the active deployments that a job no longer needs. */
export function cancellations(job: Job | undefined, { earlier }: JobDeployments): readonly DeploymentUpdate[] {
  const { stoppedJob, newerJob } = DEPLOYMENT_TEXTS;
  const statusDescription = job?.stop === false ? newerJob : stoppedJob;
  return earlier
    .filter(isActiveDeployment)
    .map(({ id }) => ({ deploymentId: id, status: 'cancelled', statusDescription }));
}

/**
 * Marks the current deployment as successful once all its groups are healthy. Call it only if nothing is left to
 * change.
 */
export function success(current: Deployment | undefined): readonly DeploymentUpdate[] {
  if (current === undefined || !isActiveDeployment(current)) return [];
  if (!Object.values(current.taskGroups).every(hasSucceeded)) return [];
  const { successful } = DEPLOYMENT_TEXTS;
  return [{ deploymentId: current.id, status: 'successful', statusDescription: successful }];
}
