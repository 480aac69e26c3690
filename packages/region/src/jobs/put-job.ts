import type { Job, JobKey, JobSubmission } from '@steppe/domain';
import { JOBS, type StateReader, type StateTransaction } from '@steppe/state';
import { JOB_SUBMISSIONS, jobKey, jobVersionKey } from '@steppe/state/internal';
import { recordWrite, type WriteCause } from '../apps/record-write.js';
import { adoptUploads } from '../uploads/upload-rows.js';
import { isUnchanged } from './admit-job.js';
import { isStalled } from './is-stalled.js';
import { checkJobWrite, storeJob, storeStoppedJob, type JobAuthor } from './store-job.js';

export interface PutJobOptions extends WriteCause {
  readonly author: JobAuthor;
  readonly nowMs: number;
  /** `server.job_tracked_versions`. */
  readonly trackedVersions: number;
  /** The job file that the version was submitted as, if it is known. */
  readonly source: JobSubmission | undefined;
  /** Whether an unchanged job gets a new version if it is stalled; default false. */
  readonly retries?: boolean;
}

/** Fields that only servers may set. */
const SERVER_OWNED_FIELDS = {
  statusDescription: '',
  nomadTokenId: '',
};

/** Writes a new version with its source, unless the job is unchanged. @returns the index of the current version */
export function putJob(tx: StateTransaction, given: Job, existing: Job | undefined, options: PutJobOptions): number {
  const { author, nowMs, trackedVersions, source, retries = false } = options;
  let { index } = tx;
  recordWrite(tx, given, options, (job, pinned, isForced = false) => {
    if (!isForced && existing !== undefined && isUnchanged(existing, job) && !(retries && isStalled(tx, existing))) {
      // The job is evaluated again, and may get a new source.
      checkJobWrite(tx, job, author);
      index = existing.jobModifyIndex;
      return;
    }
    // A launched job keeps its parent.
    const { parentId = '', dispatchIdempotencyToken = '' } = existing ?? {};
    const serverFields = { ...SERVER_OWNED_FIELDS, parentId, dispatchIdempotencyToken, submitTimeMs: nowMs };
    storeJob(tx, { ...job, ...serverFields }, author, { keep: trackedVersions, pinned });
    if (source !== undefined) putSubmission(tx, job, source);
  });
  adoptUploads(tx, given);
  return index;
}

/** Writes the stopped version of a job, unless it is stopped already. @returns the index of the current version */
export function stopJob(
  tx: StateTransaction,
  job: Job,
  { nowMs, trackedVersions, isAutomatic = false }: Pick<PutJobOptions, 'nowMs' | 'trackedVersions' | 'isAutomatic'>,
): number {
  recordWrite(tx, { ...job, stop: true }, { isAutomatic }, (stopped, pinned) => {
    if (job.stop) return;
    const source = sourceOf(tx, job);
    storeStoppedJob(tx, { ...stopped, ...SERVER_OWNED_FIELDS, submitTimeMs: nowMs }, { keep: trackedVersions, pinned });
    if (source !== undefined) putSubmission(tx, job, source);
  });
  return job.stop ? job.jobModifyIndex : tx.index;
}

/** Registers an older version again as a new, stable version. @returns the job with its new index */
export function revertToVersion(
  tx: StateTransaction,
  earlier: Job,
  { author, nowMs, trackedVersions }: Omit<PutJobOptions, 'source'>,
): Job {
  const source = sourceOf(tx, earlier);
  recordWrite(tx, earlier, { author, revertOf: earlier.version, isAutomatic: true }, (job, pinned) =>
    storeJob(tx, { ...job, submitTimeMs: nowMs }, author, { keep: trackedVersions, pinned, isStable: true }),
  );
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
