import type { Allocation, Deployment, Evaluation, Job, JobKey } from '@steppe/domain';
import type { DeploymentView } from '@steppe/scheduler';
import type { StateReader, StateTransaction } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, jobKey } from '@steppe/state/internal';
import { recordRollout } from '../apps/app-rows.js';
import { revertibleVersions } from '../jobs/stable-versions.js';
import { newestDeployments } from '../scheduling/job-activity.js';
import { allocationsOfJob, evaluationsOfJob, readJob, refreshJobStatus } from '../scheduling/job-rows.js';
import { markVersion } from '../scheduling/version-marks.js';

/**
 * Reads a deployment with its job. Versions, allocations and evaluations are read on first use, because most decisions
 * need none of them: in a transaction, use them before writing.
 */
export function readDeployment(reader: StateReader, id: string): DeploymentView | undefined {
  const deployment = reader.get(DEPLOYMENTS, id);
  if (deployment === undefined) return undefined;
  const key = jobOf(deployment);
  let versions: readonly Job[] | undefined;
  let allocations: readonly Allocation[] | undefined;
  let evaluations: readonly Evaluation[] | undefined;
  return {
    deployment,
    job: readJob(reader, key),
    unhealthy: [...reader.find(ALLOCATIONS, 'unhealthy', id)],
    get versions() {
      return (versions ??= revertibleVersions(reader, key));
    },
    get allocations() {
      return (allocations ??= [...allocationsOfJob(reader, key)].filter(({ deploymentId }) => deploymentId === id));
    },
    get evaluations() {
      return (evaluations ??= [...evaluationsOfJob(reader, key)]);
    },
  };
}

/** The newest deployment of a job. An earlier job with the same id had another create index. */
export function latestDeployment(reader: StateReader, job: Job): Deployment | undefined {
  for (const deployment of newestDeployments(reader, job))
    if (deployment.jobCreateIndex === job.createIndex) return deployment;
  return undefined;
}

/** Writes deployments, and updates the status of their jobs. The version of a successful one becomes stable. */
export function putDeployments(tx: StateTransaction, deployments: readonly Deployment[]): void {
  for (const deployment of deployments) {
    const before = tx.get(DEPLOYMENTS, deployment.id);
    tx.put(DEPLOYMENTS, deployment);
    if (deployment.status === 'successful' || deployment.status === 'failed') recordRollout(tx, jobOf(deployment));
    if (deployment.status !== 'successful' || before?.status === 'successful') continue;
    markVersion(tx, jobOf(deployment), deployment.jobVersion, { stable: true });
  }
  const jobs = new Map(deployments.map(jobOf).map((key) => [jobKey(key), key]));
  for (const key of jobs.values()) refreshJobStatus(tx, key);
}

const jobOf = ({ namespace, jobId }: Deployment): JobKey => ({ namespace, id: jobId });
