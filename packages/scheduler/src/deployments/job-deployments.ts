import type { Deployment, Job } from '@steppe/domain';
import { isActiveDeployment } from '@steppe/domain/internal';

/** The deployments of a job, as its next plan sees them. */
export interface JobDeployments {
  /** Rolls out the current version. It may be paused or failed, but not successful. */
  readonly current: Deployment | undefined;
  /** All others, newest first. */
  readonly earlier: readonly Deployment[];
}

/** @param all - the newest first */
export function jobDeployments(job: Job | undefined, all: readonly Deployment[]): JobDeployments {
  const [newest, ...others] = all;
  const isCurrent =
    newest !== undefined &&
    job?.stop === false &&
    newest.status !== 'successful' &&
    newest.jobCreateIndex === job.createIndex &&
    newest.jobVersion === job.version;
  return isCurrent ? { current: newest, earlier: others } : { current: undefined, earlier: all };
}

/** Whether a deployment neither replaces allocations nor adds new ones, because it is paused or has failed. */
export const isHalted = (deployment: Deployment | undefined): boolean =>
  deployment !== undefined && (deployment.status === 'paused' || !isActiveDeployment(deployment));

/** Whether a deployment of the job's current version has succeeded before. */
export const isProven = (job: Job, { earlier }: JobDeployments): boolean =>
  earlier.some(({ status, jobModifyIndex }) => status === 'successful' && jobModifyIndex === job.jobModifyIndex);
