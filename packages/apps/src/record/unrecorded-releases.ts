import type { ApiClient, AppRelease, Job } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { JOB_WIRE, sameSpecification } from '@steppe/domain';
import { META } from './deployed-job.js';

/** Servers of 0.4.0 and earlier keep no releases, so the versions of the job stand in. Both lists begin with the newest. */
export async function readUnrecordedReleases(client: ApiClient, versions: readonly Job[]): Promise<AppRelease[]> {
  const id = versions[0]?.ID;
  const deployments =
    (id === undefined ? [] : await unlessMissing(client.get('/v1/job/{id}/deployments', { id }))) ?? [];
  const releases: AppRelease[] = [];
  for (const job of versions.toReversed()) {
    const { Version, Stable, TaskGroups } = job;
    const Origin =
      versions.findLast((each) => isSameRelease({ ...each, Stop: false }, { ...job, Stop: false }))?.Version ?? Version;
    const status = deployments.find(({ JobVersion }) => JobVersion === Version)?.Status;
    const isDeployed = Stable || TaskGroups?.every(({ Count }) => Count === 0) === true;
    const hasFailed = status === 'failed' || (status === undefined && job !== versions[0]);
    const [last] = releases;
    if (last?.Origin !== Origin)
      releases.unshift({
        Version,
        Origin,
        Time: job.SubmitTime,
        Kind: Origin === Version ? 'code' : 'revert',
        Automatic: Origin !== Version && last?.Outcome === 'failed',
        Outcome: isDeployed ? 'deployed' : hasFailed ? 'failed' : status === 'cancelled' ? status : 'pending',
        Author: '',
        Commit: '',
        Description: '',
        Revertible: true,
        Spec: null,
      });
    else if (Stable) releases[0] = { ...last, Outcome: 'deployed' };
  }
  return releases;
}

/** Whether two versions of a job differ in nothing but their counts, and the restarts of an app. */
export function isSameRelease(a: Job, b: Job): boolean {
  const withoutCounts = (job: Job): ReturnType<typeof JOB_WIRE.decode> =>
    JOB_WIRE.decode(
      {
        ...job,
        Meta: { ...job.Meta, [META.restarted]: '' },
        TaskGroups: job.TaskGroups?.map((group) => ({ ...group, Count: 0 })),
      },
      'Job',
    );
  return sameSpecification(withoutCounts(a), withoutCounts(b));
}
