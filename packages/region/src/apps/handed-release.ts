import type { Job } from '@steppe/domain';
import { APP_META, isAppService } from '@steppe/domain/apps/internal';
import { isSameRelease } from '@steppe/domain/internal';
import type { StateReader, StateTransaction } from '@steppe/state';
import { goQuote } from '@steppe/values';
import { regionError } from '../errors.js';
import { checkJobWrite, type JobAuthor } from '../jobs/store-job.js';
import { jobVersions, readJob } from '../scheduling/job-rows.js';
import { adoptUploads } from '../uploads/upload-rows.js';
import { cronNameOf } from './app-jobs.js';

/** What a submitter hands in with the service job of an app. */
export interface HandedRelease {
  readonly kind: 'code' | 'values' | 'revert';
  /** The job version that it repeats. */
  readonly revertOf?: number | undefined;
  /** Whether a revert may change stored values. */
  readonly revertsValues?: boolean;
  readonly commit: string;
  readonly claimedAuthor: string;
  /** JSON, or empty. */
  readonly spec: string;
  readonly cronJobs: readonly Job[];
}

/** Checks a release in the transaction that stores it. @throws APP_REQUEST_INVALID, APP_CONFLICT, and as `checkJobWrite` */
export function acceptRelease(
  tx: StateTransaction,
  service: Job,
  { cronJobs }: HandedRelease,
  author: JobAuthor,
): void {
  if (!isAppService(service))
    throw regionError(
      'APP_REQUEST_INVALID',
      `Job must be a service with the meta ${APP_META.owner} = "true", and no slash in its ID`,
    );
  for (const job of cronJobs) {
    requireOwnJob(tx, job);
    checkJobWrite(tx, job, author);
  }
  adoptUploads(tx, { ...service, taskGroups: cronJobs.flatMap(({ taskGroups }) => taskGroups) });
}

/** @throws APP_CONFLICT if a cron job would replace a job that is not its app's */
export function requireOwnJob(reader: StateReader, job: Job): void {
  const existing = readJob(reader, job);
  if (existing === undefined || cronNameOf(existing) !== undefined) return;
  throw regionError(
    'APP_CONFLICT',
    `the job ${goQuote(job.id)} exists, and is not a cron job of the app; purge it, or rename the cron task`,
  );
}

/** @throws JOB_VERSION_UNKNOWN */
export function requireVersion(reader: StateReader, job: Job, version: number): Job {
  const earlier = jobVersions(reader, job).find((each) => each.version === version);
  if (earlier === undefined) throw regionError('JOB_VERSION_UNKNOWN', job, version);
  return earlier;
}

/** Admission rules may be lenient with reverts, so the claim is not enough: the job is the earlier one, and does not grow. */
export function isTrueRevert(job: Job, earlier: Job | undefined, existing: Job | undefined): boolean {
  if (job.parentId !== '' || !isSameRelease(earlier, job)) return false;
  const known = [earlier, existing].flatMap((each) => each?.taskGroups ?? []);
  return job.taskGroups.every(({ name, count = 1 }) =>
    known.some((each) => each.name === name && count <= (each.count ?? 1)),
  );
}
