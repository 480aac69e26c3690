import type { Job, JobKey, JobSubmission } from '@steppe/domain';
import type { StateReader, StateTransaction } from '@steppe/state';
import { JOB_SUBMISSIONS, jobKey, JOBS, jobVersionKey } from '@steppe/state';
import { isUnchanged } from './admit-job.js';
import type { JobAuthor } from './store-job.js';
import { checkJobWrite, storeJob, storeStoppedJob } from './store-job.js';

export interface PutJobOptions {
  readonly author: JobAuthor;
  readonly nowMs: number;
  /** `server.job_tracked_versions`. */
  readonly trackedVersions: number;
  /** The text that the version was submitted as, if it is known. */
  readonly source: JobSubmission | undefined;
}

/** Fields that only servers may set. */
const NOTED_BY_SERVERS = {
  statusDescription: '',
  nomadTokenId: '',
};

/** Writes a new version with its source, unless the job is unchanged. @returns the index of the current version */
export function putJob(
  tx: StateTransaction,
  job: Job,
  existing: Job | undefined,
  { author, nowMs, trackedVersions, source }: PutJobOptions,
): number {
  if (existing !== undefined && isUnchanged(existing, job)) {
    // The job is evaluated again, and may get a new source.
    checkJobWrite(tx, job, author);
    return existing.jobModifyIndex;
  }
  // A launched job keeps its parent.
  const { parentId = '', dispatchIdempotencyToken = '' } = existing ?? {};
  const noted = { ...NOTED_BY_SERVERS, parentId, dispatchIdempotencyToken, submitTimeMs: nowMs };
  storeJob(tx, { ...job, ...noted }, author, { keep: trackedVersions });
  if (source !== undefined) putSubmission(tx, job, source);
  return tx.index;
}

/** Writes the stopped version of a job, unless it is stopped already. @returns the index of the current version */
export function stopJob(
  tx: StateTransaction,
  job: Job,
  { nowMs, trackedVersions }: Pick<PutJobOptions, 'nowMs' | 'trackedVersions'>,
): number {
  if (job.stop) return job.jobModifyIndex;
  const source = sourceOf(tx, job);
  storeStoppedJob(tx, { ...job, ...NOTED_BY_SERVERS, submitTimeMs: nowMs }, { keep: trackedVersions });
  if (source !== undefined) putSubmission(tx, job, source);
  return tx.index;
}

/** Registers an older version of a job again, which is stable from the start. @returns the job with its new index */
export function registerAgain(
  tx: StateTransaction,
  earlier: Job,
  { author, nowMs, trackedVersions }: Omit<PutJobOptions, 'source'>,
): Job {
  const source = sourceOf(tx, earlier);
  storeJob(tx, { ...earlier, submitTimeMs: nowMs }, author, { keep: trackedVersions, isStable: true });
  if (source !== undefined) putSubmission(tx, earlier, source);
  return { ...earlier, jobModifyIndex: tx.index };
}

/** The source of a job version, if it is known. */
export const sourceOf = (reader: StateReader, job: Job | undefined): JobSubmission | undefined =>
  job && reader.get(JOB_SUBMISSIONS, jobVersionKey(job, job.version));

/** Stores the source of the job's newest version. */
export function putSubmission(tx: StateTransaction, key: JobKey, submission: JobSubmission): void {
  const row = tx.get(JOBS, jobKey(key));
  if (row !== undefined)
    tx.put(JOB_SUBMISSIONS, { ...submission, namespace: row.namespace, id: row.id, version: row.version });
}
