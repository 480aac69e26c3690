import type { Job, JobSubmission } from '@steppe/domain';
import type { JobRow, StateTransaction } from '@steppe/state';
import { JOB_SUBMISSIONS, JOB_VERSIONS, jobKey, JOBS, jobVersionKey } from '@steppe/state';
import { putDerivedRows } from '../launches/derived-rows.js';
import { importedStatus } from './job-holds.js';

export interface ImportedVersion {
  readonly job: Job;
  readonly source: JobSubmission | undefined;
}

interface VersionPlace {
  /** Whether it replaces the versions of an earlier import. */
  readonly isFirst: boolean;
  readonly imported: NonNullable<JobRow['imported']>;
}

/** Makes a version the newest of its job, with the number, stability and tag that it had in the source. */
export function putImportedVersion(
  tx: StateTransaction,
  { job, source }: ImportedVersion,
  { isFirst, imported }: VersionPlace,
): void {
  const { namespace, id, version, stable, versionTag } = job;
  const before = tx.get(JOBS, jobKey(job));
  for (const stored of isFirst ? [...tx.find(JOB_VERSIONS, 'job', jobKey(job))] : []) {
    tx.delete(JOB_VERSIONS, jobVersionKey(job, stored.version));
    tx.delete(JOB_SUBMISSIONS, jobVersionKey(job, stored.version));
  }
  tx.put(JOB_VERSIONS, { ...job, status: '', statusDescription: '', stable: false, versionTag: undefined });
  if (source !== undefined) tx.put(JOB_SUBMISSIONS, { ...source, namespace, id, version });
  const isMarked = stable || versionTag !== undefined;
  const marks = { ...(isFirst ? {} : before?.marks), ...(isMarked ? { [version]: { stable, versionTag } } : {}) };
  // An incomplete history may end with a stopped version, and must not be collected.
  const status = imported === 'partial' ? 'pending' : importedStatus(imported, job);
  tx.put(JOBS, { namespace, id, version, status, marks, imported });
  putDerivedRows(tx, job, { before: before?.status, after: status });
}
