import type { ApiClient, Job } from '@steppe/api';
import { unlessDenied, unlessMissing } from '@steppe/api/internal';
import { COMMAND_PART, CRON_PREFIX, isAppPart, marksOf, partId, STEP_PART } from '@steppe/domain/apps/internal';
import { specOfJob } from '../earlier/spec-of-job.js';
import { readJob } from './deployed-job.js';

export type Part = Pick<Job, 'ID' | 'Type' | 'ParentID' | 'Status' | 'Stop' | 'CreateIndex' | 'SubmitTime'> &
  Partial<Pick<Job, 'Meta'>>;

/** The pre-deploy step, the cron tasks and the one-off commands of an app, with their launches if the token may list jobs. */
export async function listParts(client: ApiClient, app: string): Promise<readonly Part[]> {
  const jobs =
    (await unlessDenied(client.get('/v1/jobs', { prefix: partId(app, ''), meta: true }))) ??
    (await readParts(client, app));
  return jobs.filter((job) => isAppPart(marksOf(job)));
}

/** Reads those that the versions of the service name, which needs only `read-job`. */
async function readParts(client: ApiClient, app: string): Promise<readonly Part[]> {
  const versions = (await unlessMissing(client.get('/v1/job/{id}/versions', { id: app })))?.Versions ?? [];
  const crons = versions.flatMap((job) => Object.keys(specOfJob(job).cron)).map((name) => `${CRON_PREFIX}${name}`);
  const ids = [...new Set([STEP_PART, COMMAND_PART, ...crons])].map((part) => partId(app, part));
  const jobs = await Promise.all(ids.map((id) => readJob(client, id)));
  return jobs.filter((job) => job !== undefined);
}
