import type { ApiClient, Job, JobPlanResponse, JobRegisterResponse } from '@steppe/api';
import { parseJobFile, readJobDocument, type JobDocument } from '@steppe/domain';
import { errorMessage } from '@steppe/values';
import { placementFailures } from '../eval/placement-failure.js';
import { withErrorPrefix } from '../shared/error-prefix.js';
import { isRefusal } from '../shared/is-refusal.js';
import type { BatchJob } from './batch-jobs.js';
import { META, unlessMissing } from './deployed-job.js';

/** Another command has registered the job since this one read it. */
export class JobChanged extends Error {}

export function planJob(client: ApiClient, text: string): Promise<JobPlanResponse> {
  const job = parse(text);
  const id = typeof job['ID'] === 'string' ? job['ID'] : '';
  return withErrorPrefix(`Error planning the job "${id}": `, () =>
    client.put('/v1/job/{id}/plan', { id }, { Job: job }),
  );
}

/** A deployment without a progress deadline would wait for room indefinitely. @throws an `Error` with the causes */
export async function requireRoom(client: ApiClient, text: string): Promise<void> {
  const { FailedTGAllocs: failed, Annotations } = await planJob(client, text);
  if (Object.keys(failed ?? {}).length === 0) return;
  const hasCanary = Object.values(Annotations?.DesiredTGUpdates ?? {}).some(({ Canary }) => Canary > 0);
  const advice = hasCanary ? '\nAn update needs room for one more instance. -canary=false stops an old one first.' : '';
  throw new Error(
    `Nothing was deployed, because the job cannot be placed:\n${placementFailures(failed ?? {})}${advice}`,
  );
}

/**
 * @param job - in HCL, or a changed copy of the registered one
 * @param index - the modify index of the job that it is based on; 0 if there was none
 * @throws JobChanged
 */
export async function registerJob(client: ApiClient, job: string | Job, index: number): Promise<JobRegisterResponse> {
  const content =
    typeof job === 'string'
      ? ({ Job: parse(job), Submission: { Source: job, Format: 'hcl2' } } as const)
      : { Job: job };
  try {
    return await client.put('/v1/jobs', {}, { ...content, EnforceIndex: true, JobModifyIndex: index });
  } catch (error) {
    if (isRefusal(error, 'JOB_INDEX_ENFORCED'))
      throw new JobChanged('Error submitting job: it has changed since this command started; run it again', {
        cause: error,
      });
    throw new Error(`Error submitting job: ${errorMessage(error)}`, { cause: error });
  }
}

function parse(source: string): JobDocument {
  const { job, error } = parseJobFile(source, { name: 'generated job' });
  if (job === undefined) throw new Error(error);
  return readJobDocument(job);
}

/** Reads another job of an app. @throws an `Error` if a job of that name does not belong to the app */
export async function readPart(client: ApiClient, app: string, id: string): Promise<Job | undefined> {
  const job = await unlessMissing(client.get('/v1/job/{id}', { id }));
  if (job === undefined || job.Meta?.[META.app] === app) return job;
  throw new Error(
    `The job "${id}" exists, and \`steppe deploy\` did not create it. Purge it, or give the app another name.`,
  );
}

/** Registers a job that only launches others, whatever its present version is. */
export async function registerPart(client: ApiClient, app: string, { id, text }: BatchJob): Promise<void> {
  for (;;) {
    try {
      await registerJob(client, text, (await readPart(client, app, id))?.JobModifyIndex ?? 0);
      return;
    } catch (error) {
      if (!(error instanceof JobChanged)) throw error;
    }
  }
}
