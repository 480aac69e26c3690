import type { ApiClient, App, AppRelease, Deployment, Job } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { BUILD_RULES } from '@steppe/domain/apps/internal';
import { isSameReleaseJob } from '../record/deployed-job.js';
import { specOfJob } from './spec-of-job.js';
import { encodeSpec } from './stored-spec.js';

/** Servers of 0.4.0 and earlier keep no record, so the versions of the job stand in. */
export async function recordOfJob(
  client: ApiClient,
  job: Job,
  versions: readonly Job[],
  { base, isStored }: { readonly base: App; readonly isStored: boolean },
): Promise<App> {
  const deployments = (await unlessMissing(client.get('/v1/job/{id}/deployments', { id: job.ID }))) ?? [];
  const record = { ...base, Stopped: job.Stop, Releases: releasesOf(versions, deployments) };
  // Servers with records have one for each real app, so this job only looks like an old one.
  if (isStored) return { ...record, LeastRules: BUILD_RULES.present };
  // Such servers attest nothing, so what the job shows is all that a release has.
  const Releases = record.Releases.map((release) => {
    const first = versions.find(({ Version }) => Version === release.Version) ?? job;
    return { ...release, Spec: encodeSpec(specOfJob(first)) };
  });
  return { ...record, Releases };
}

/** Both lists begin with the newest. */
function releasesOf(versions: readonly Job[], deployments: readonly Deployment[]): AppRelease[] {
  const releases: AppRelease[] = [];
  for (const job of versions.toReversed()) {
    const { Version, Stable, TaskGroups } = job;
    const Origin =
      versions.findLast((each) => isSameReleaseJob({ ...each, Stop: false }, { ...job, Stop: false }))?.Version ??
      Version;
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
