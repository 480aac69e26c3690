import type { Job, JobKey } from '@steppe/domain';
import { isLaunchedOnly } from '@steppe/domain/internal';
import type { StateTransaction } from '@steppe/state';
import { JOB_CHILDREN, jobKey, PERIODIC_LAUNCHES } from '@steppe/state/internal';
import { countChild, countEarlierChildren } from './job-children.js';
import { beginSchedule } from './launch-times.js';
import { deletePolicies, putPolicies } from './scaling-policies.js';

/**
 * Updates the rows derived from a job, in the transaction that writes a new version.
 * @param change - the job's status `before` and `after`; `undefined` for a new job
 */
export function putDerivedRows(
  tx: StateTransaction,
  job: Job,
  change: { readonly before: string | undefined; readonly after: string },
): void {
  if (change.before === undefined && isLaunchedOnly(job)) countEarlierChildren(tx, job);
  countChild(tx, job, change);
  beginSchedule(tx, job);
  putPolicies(tx, job);
}

/** Deletes the rows derived from a job. Its children are kept. */
export function deleteDerivedRows(tx: StateTransaction, key: JobKey): void {
  tx.delete(PERIODIC_LAUNCHES, jobKey(key));
  tx.delete(JOB_CHILDREN, jobKey(key));
  deletePolicies(tx, key);
}
