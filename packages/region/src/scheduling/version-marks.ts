import type { Job, JobKey } from '@steppe/domain';
import { JOB_VERSIONS, JOBS, type JobRow, type StateTransaction, type VersionMarks } from '@steppe/state';
import { jobKey, jobVersionKey } from '@steppe/state/internal';

/**
 * Sets the stability or the tag (`undefined` removes it) of a job version, without rewriting the version.
 * @returns whether the job has this version
 */
export function markVersion(tx: StateTransaction, key: JobKey, version: number, changes: VersionMarks): boolean {
  const row = tx.get(JOBS, jobKey(key));
  if (row === undefined || tx.get(JOB_VERSIONS, jobVersionKey(key, version)) === undefined) return false;
  const marks = { ...row.marks, [version]: { ...row.marks?.[version], ...changes } };
  tx.put(JOBS, { ...row, marks });
  return true;
}

/** Applies the stability and tag that were set after the version was written. */
export function withMarks(version: Job, row: JobRow | undefined): Job {
  const marks = row?.marks?.[version.version];
  return marks === undefined ? version : { ...version, ...marks };
}

/** The marks of versions that still exist. */
export function keptMarks(row: JobRow | undefined, versions: Iterable<Job>): Pick<JobRow, 'marks'> {
  if (row?.marks === undefined) return {};
  const kept = new Set([...versions].map(({ version }) => String(version)));
  return { marks: Object.fromEntries(Object.entries(row.marks).filter(([version]) => kept.has(version))) };
}
