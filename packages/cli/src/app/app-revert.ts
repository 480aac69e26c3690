import type { ApiClient, Job } from '@steppe/api';
import { isIdle } from '../deploy/deployed-job.js';
import { registerJob } from '../deploy/register-job.js';
import { followRollout } from '../deploy/rollout.js';
import { MONITOR_FLAGS } from '../eval/report-evaluation.js';
import { revertJob } from '../job/job-revert.js';
import { jobVersions } from '../job/job-versions.js';
import { isSameRelease } from '../job/revert-target.js';
import { defineCommand } from '../shared/command.js';
import { COMMON_FLAGS, findApp } from './find-app.js';

export const appRevert = defineCommand({
  flags: { ...COMMON_FLAGS, verbose: MONITOR_FLAGS.verbose },
  takes: '[<version or tag>]',
  help: 'Returns the processes and cron tasks of an app to an earlier version, with its code and values; by default to the last stable one. Repeating it only finishes that revert. It runs no release step, and undoes no migration.',
  run: async ({ flags, args: [given], io }) => {
    const { client, name, job } = await findApp(flags, io);
    const key = { id: name, namespace: job.Namespace };
    const earlier = (await jobVersions(client, key)).filter(({ Version }) => Version < job.Version);
    const previous = earlier.find((each) => !isSameRelease(each, job));
    const original = earlier.find((each) => each.Version < (previous?.Version ?? 0) && isSameRelease(each, job));
    if (
      given === undefined &&
      previous !== undefined &&
      original !== undefined &&
      !(await hasFailed(client, previous))
    ) {
      io.writeOut(
        `The app has already been reverted from version ${previous.Version} to version ${original.Version}. For another one, name it; \`steppe job history ${name}\` lists them.\n`,
      );
      return followRollout(client, name, await registerJob(client, job, job.JobModifyIndex), { flags, io });
    }
    // Without a process, no version has a rollout that would make it stable.
    const wanted = given ?? (previous !== undefined && isIdle(previous) ? `${previous.Version}` : undefined);
    return followRollout(client, name, await revertJob(client, key, wanted, io), { flags, io });
  },
});

/** The revert after a failed rollout is not the user's. */
async function hasFailed(client: ApiClient, job: Job): Promise<boolean> {
  const { ID: id, Version, Stable } = job;
  const deployments = (await client.get('/v1/job/{id}/deployments', { id })) ?? [];
  const own = deployments.find(({ JobVersion }) => JobVersion === Version);
  return own === undefined ? !Stable && !isIdle(job) : own.Status === 'failed';
}
