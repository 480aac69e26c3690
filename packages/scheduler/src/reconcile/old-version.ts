import type { GroupInput, PlacedVersion } from './reconciliation.js';

type Source = Pick<GroupInput, 'job' | 'group' | 'jobOf'>;

/**
 * An earlier version to place while the rollout of the current one is held; `undefined` if the index is that of the
 * current version, or if that version of the group is no longer stored.
 */
export function oldVersion(
  { jobModifyIndex, deploymentId }: { readonly jobModifyIndex: number; readonly deploymentId: string },
  { job, group, jobOf }: Source,
): { readonly group: Source['group']; readonly version: PlacedVersion } | undefined {
  if (jobModifyIndex === job.jobModifyIndex) return undefined;
  const version = jobOf({ namespace: job.namespace, jobId: job.id, jobModifyIndex });
  const oldGroup = version?.taskGroups.find(({ name }) => name === group.name);
  return version && oldGroup && { group: oldGroup, version: { job: version, deploymentId } };
}
