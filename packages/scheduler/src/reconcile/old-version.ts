import type { Allocation, Deployment } from '@steppe/domain';
import { isCanarying } from '@steppe/domain';
import type { GroupInput, PlacedVersion } from './reconciliation.js';

/**
 * The version of the job that replaces an allocation while canaries of the current version await promotion: the newest
 * one that the group has been updated to, but none older than the allocation's own.
 */
export function oldVersionFor(
  allocation: Allocation,
  { job, group, deployments, jobOf }: Pick<GroupInput, 'job' | 'group' | 'deployments' | 'jobOf'>,
): PlacedVersion | undefined {
  const isOfGroup = (deployment: Deployment): boolean => {
    const progress = deployment.taskGroups[group.name];
    return deployment.jobCreateIndex === job.createIndex && progress !== undefined && !isCanarying(progress);
  };
  const { namespace, jobId, jobModifyIndex, deploymentId } = allocation;
  const candidates = deployments.earlier
    .filter((each) => each.jobModifyIndex >= jobModifyIndex && isOfGroup(each))
    .map((each) => ({ jobModifyIndex: each.jobModifyIndex, deploymentId: each.id }));
  for (const candidate of [...candidates, { jobModifyIndex, deploymentId }]) {
    const version = jobOf({ namespace, jobId, jobModifyIndex: candidate.jobModifyIndex });
    if (version?.taskGroups.some(({ name }) => name === group.name) === true) {
      return { job: version, deploymentId: candidate.deploymentId };
    }
  }
  return undefined;
}
