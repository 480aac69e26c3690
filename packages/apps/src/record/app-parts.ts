import type { ApiClient, Job } from '@steppe/api';
import { unlessDenied, unlessMissing } from '@steppe/api/internal';
import { CRON_PREFIX, META, partId } from './deployed-job.js';
import { specOfJob } from './spec-of-job.js';

export type Part = Pick<Job, 'ID' | 'ParentID' | 'Status' | 'Stop' | 'CreateIndex' | 'SubmitTime'> &
  Partial<Pick<Job, 'Meta'>>;

/** The pre-deploy step, the cron tasks and the one-off commands of an app, with their launches if the token may list jobs. */
export async function listParts(client: ApiClient, app: string): Promise<readonly Part[]> {
  const jobs =
    (await unlessDenied(client.get('/v1/jobs', { prefix: partId(app, ''), meta: true }))) ??
    (await readParts(client, app));
  return jobs.filter(({ Meta }) => Meta?.[META.app] === app);
}

/** Reads those that the versions of the service name, which needs only `read-job`. */
async function readParts(client: ApiClient, app: string): Promise<readonly Part[]> {
  const versions = (await unlessMissing(client.get('/v1/job/{id}/versions', { id: app })))?.Versions ?? [];
  const crons = versions.flatMap((job) => Object.keys(specOfJob(job).cron)).map((name) => `${CRON_PREFIX}${name}`);
  const ids = [...new Set(['release', 'run', ...crons])].map((part) => partId(app, part));
  const jobs = await Promise.all(ids.map((id) => unlessMissing(client.get('/v1/job/{id}', { id }))));
  return jobs.filter((job) => job !== undefined);
}
