import type { ApiClient, Job, JobPlanResponse, JobRegisterResponse } from '@steppe/api';
import { isRefusal, unlessMissing } from '@steppe/api/internal';
import { parseJobFile, readJobDocument, type JobDocument } from '@steppe/domain';
import { errorMessage, isSteppeError } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { placementFailures } from '#workstation';
import { appError } from '../errors.js';
import type { BatchJob } from '../jobs/batch-jobs.js';
import { META } from '../record/deployed-job.js';

export function planJob(client: ApiClient, given: string | Job): Promise<JobPlanResponse> {
  const job = jobContent(given).Job;
  const id = typeof job['ID'] === 'string' ? job['ID'] : '';
  return withErrorPrefix(`Error planning the job "${id}": `, () =>
    client.put('/v1/job/{id}/plan', { id }, { Job: job }),
  );
}

/** A deployment without a progress deadline would wait for room indefinitely. @throws APP_NO_ROOM */
export async function requireRoom(client: ApiClient, job: string | Job): Promise<void> {
  const { FailedTGAllocs: failed, Annotations } = await planJob(client, job);
  if (Object.keys(failed ?? {}).length === 0) return;
  const hasCanary = Object.values(Annotations?.DesiredTGUpdates ?? {}).some(({ Canary }) => Canary > 0);
  const advice = hasCanary ? '\nAn update needs room for one more instance. -canary=false stops an old one first.' : '';
  throw appError(
    'APP_NO_ROOM',
    `Nothing was deployed, because the job cannot be placed:\n${placementFailures(failed ?? {})}${advice}`,
  );
}

/**
 * @param job - in HCL, or a changed copy of the registered one
 * @param index - the modify index of the job that it is based on; 0 if there was none
 * @throws APP_CHANGED
 */
export const registerJob = (client: ApiClient, job: string | Job, index: number): Promise<JobRegisterResponse> =>
  submitting(client.put('/v1/jobs', {}, { ...jobContent(job), EnforceIndex: true, JobModifyIndex: index }));

/** Explains the failure of a request that writes a job. @throws APP_CHANGED */
export const submitting = (request: Promise<JobRegisterResponse>): Promise<JobRegisterResponse> =>
  request.catch((cause: unknown) => {
    if (isRefusal(cause, 'JOB_INDEX_ENFORCED'))
      throw appError('APP_CHANGED', 'Error submitting job: it has changed since this command started; run it again', {
        cause,
      });
    throw new Error(`Error submitting job: ${errorMessage(cause)}`, { cause });
  });

interface JobContent {
  readonly Job: Job | JobDocument;
  readonly Submission?: { readonly Source: string; readonly Format: 'hcl2' };
}

export const jobContent = (job: string | Job): JobContent =>
  typeof job === 'string' ? { Job: parse(job), Submission: { Source: job, Format: 'hcl2' } } : { Job: job };

function parse(source: string): JobDocument {
  const { job, error } = parseJobFile(source, { name: 'generated job' });
  if (job === undefined) throw appError('APP_REFUSED', error);
  return readJobDocument(job);
}

/** Reads another job of an app. @throws APP_REFUSED if a job of that name does not belong to the app */
export async function readPart(client: ApiClient, app: string, id: string): Promise<Job | undefined> {
  const job = await unlessMissing(client.get('/v1/job/{id}', { id }));
  if (job === undefined || job.Meta?.[META.app] === app) return job;
  throw appError(
    'APP_REFUSED',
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
      if (!isSteppeError(error, 'APP_CHANGED')) throw error;
    }
  }
}
