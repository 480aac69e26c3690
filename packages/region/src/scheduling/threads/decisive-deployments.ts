import type { Allocation, Deployment, Job, JobKey } from '@steppe/domain';
import type { StateReader } from '@steppe/state';
import { DEPLOYMENTS } from '@steppe/state/internal';
import { activeDeployments, newestDeployments } from '../job-activity.js';

/**
 * The deployments that an evaluation of a job depends on, the newest first: the newest one, the last success, those
 * that are still active, and those whose canaries are left. A job that is deployed often has hundreds of others.
 */
export function decisiveDeployments(
  reader: StateReader,
  key: JobKey,
  { job, allocations }: { readonly job: Job | undefined; readonly allocations: readonly Allocation[] },
): readonly Deployment[] {
  const found = new Set(activeDeployments(reader, key));
  const [newest] = newestDeployments(reader, key);
  if (newest !== undefined) found.add(newest);
  // After a failure, each group of a system job returns to its own last success.
  const groups = job?.type === 'system' ? job.taskGroups.filter(({ update }) => update?.maxParallel) : [];
  let unproven = groups.map(({ name }) => name);
  for (const deployment of newestDeployments(reader, key, 'successful')) {
    found.add(deployment);
    unproven = unproven.filter((name) => !Object.hasOwn(deployment.taskGroups, name));
    if (unproven.length === 0) break;
  }
  for (const { deploymentId, deploymentStatus } of allocations) {
    const deployment = deploymentStatus?.canary === true ? reader.get(DEPLOYMENTS, deploymentId) : undefined;
    if (deployment !== undefined) found.add(deployment);
  }
  return [...found].toSorted((a, b) => b.createIndex - a.createIndex);
}
