import type { Job, JobKey } from '@steppe/domain';
import { JOB_VERSIONS, JOBS, type StateReader } from '@steppe/state';
import { jobKey, jobVersionKey } from '@steppe/state/internal';

/**
 * The current version of a job; `undefined` if the job or that version is missing. It does not throw for a missing
 * version, because one corrupt job must not make the routes of all others unreadable.
 */
export function findJob(reader: StateReader, key: JobKey): Job | undefined {
  const row = reader.get(JOBS, jobKey(key));
  return row && reader.get(JOB_VERSIONS, jobVersionKey(row, row.version));
}
