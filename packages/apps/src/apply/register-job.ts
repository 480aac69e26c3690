import type { ApiClient, Job, JobInput, JobPlanResponse, JobRegisterResponse } from '@steppe/api';
import { isRefusal } from '@steppe/api/internal';
import { isAppPart, marksOf } from '@steppe/domain/apps/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { placementFailures } from '#workstation';
import { appError } from '../errors.js';
import type { BatchJob } from '../jobs/batch-jobs.js';
import { withSource, type JobContent } from '../jobs/job-source.js';
import { readJob } from '../record/deployed-job.js';
import { TERMS, type Caller } from '../terms.js';

export function planJob(client: ApiClient, Job: JobInput): Promise<JobPlanResponse> {
  const id = Job.ID ?? '';
  return withErrorPrefix(`Error planning the job "${id}": `, () => client.put('/v1/job/{id}/plan', { id }, { Job }));
}

/**
 * Checks that a job can be placed, because a deployment without a progress deadline would wait for room indefinitely.
 * @throws APP_NO_ROOM
 */
export async function requireRoom(client: ApiClient, job: JobInput, withoutCanary?: string): Promise<void> {
  const { FailedTGAllocs: failed, Annotations } = await planJob(client, job);
  if (Object.keys(failed ?? {}).length === 0) return;
  const hasCanary = Object.values(Annotations?.DesiredTGUpdates ?? {}).some(({ Canary }) => Canary > 0);
  const remedy = withoutCanary === undefined ? '' : ` ${withoutCanary} stops an old one first.`;
  const advice = hasCanary ? `\nAn update needs room for one more instance.${remedy}` : '';
  throw appError(
    'APP_NO_ROOM',
    `Nothing was deployed, because the job cannot be placed:\n${placementFailures(failed ?? {})}${advice}`,
  );
}

/**
 * Registers a job with check-and-set.
 * @param index - the modify index of the version that the job is based on, or 0 for a new job
 * @throws APP_CHANGED
 */
export const registerJob = (
  client: ApiClient,
  content: JobContent,
  index: number,
  caller: Caller = 'command',
): Promise<JobRegisterResponse> =>
  submitting(client.put('/v1/jobs', {}, { ...content, EnforceIndex: true, JobModifyIndex: index }), caller);

/**
 * Registers the next version of one of an app's batch jobs.
 * @returns the registered version, or `undefined` if somebody else has registered one first
 */
export async function registerAttempt(
  client: ApiClient,
  { id, job }: BatchJob,
  earlier: Job | undefined,
): Promise<Job | undefined> {
  try {
    const { JobModifyIndex } = await registerJob(client, withSource(job), earlier?.JobModifyIndex ?? 0);
    const { Versions } = await client.get('/v1/job/{id}/versions', { id });
    return Versions?.find((each) => each.JobModifyIndex === JobModifyIndex);
  } catch (error) {
    if (!isSteppeError(error, 'APP_CHANGED')) throw error;
    return undefined;
  }
}

/** Explains the failure of a request that writes a job. @throws APP_CHANGED */
export const submitting = (request: Promise<JobRegisterResponse>, caller: Caller): Promise<JobRegisterResponse> =>
  request.catch((cause: unknown) => {
    const { since, again } = TERMS[caller];
    if (isRefusal(cause, 'JOB_INDEX_ENFORCED'))
      throw appError('APP_CHANGED', `Error submitting job: it has changed ${since}; ${again}`, {
        cause,
      });
    throw new Error(`Error submitting job: ${errorMessage(cause)}`, { cause });
  });

/**
 * Reads one of an app's batch jobs.
 * @throws APP_REFUSED if a job of that name does not belong to the app
 */
export async function readPart(client: ApiClient, id: string): Promise<Job | undefined> {
  const job = await readJob(client, id);
  if (job === undefined || isAppPart(marksOf(job))) return job;
  throw appError(
    'APP_REFUSED',
    `The job "${id}" exists, and \`steppe deploy\` did not create it. Purge it, or give the app another name.`,
  );
}

/** Registers a job that only launches others, and replaces whichever version it has. */
export async function registerPart(client: ApiClient, { id, job }: BatchJob): Promise<void> {
  for (;;) {
    try {
      await registerJob(client, withSource(job), (await readPart(client, id))?.JobModifyIndex ?? 0);
      return;
    } catch (error) {
      if (!isSteppeError(error, 'APP_CHANGED')) throw error;
    }
  }
}
