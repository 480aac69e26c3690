import { newEvaluation, type Evaluation, type Job, type JobKey, type NewEvaluation } from '@steppe/domain';
import { isLaunchedOnly } from '@steppe/domain/internal';
import { JOBS, type StateReader, type StateTransaction } from '@steppe/state';
import { jobKey } from '@steppe/state/internal';
import { storeJob, type JobAuthor } from '../jobs/store-job.js';
import { putEvaluations } from '../scheduling/region-writes.js';

export interface ChildDetails {
  readonly author: JobAuthor;
  readonly evaluation: NewEvaluation;
  /** `server.job_tracked_versions`. */
  readonly trackedVersions: number;
}

/** A copy of a job that is about to be launched. @param changes - what distinguishes the child from its parent */
export const childOf = (parent: Job, changes: Partial<Job> & Pick<Job, 'id' | 'submitTimeMs'>): Job => ({
  ...parent,
  name: changes.id,
  parentId: parent.id,
  stable: false,
  // A tag would protect the child from garbage collection.
  versionTag: undefined,
  ...changes,
});

/**
 * Registers an admitted child, together with its evaluation. Its versions begin at that of its parent.
 * @returns `undefined` if the child does not run itself, because it is periodic
 */
export function launchChild(
  tx: StateTransaction,
  admitted: Job,
  { author, evaluation, trackedVersions }: ChildDetails,
): Evaluation | undefined {
  const child: Job = { ...admitted, jobModifyIndex: tx.index };
  storeJob(tx, child, author, { keep: trackedVersions, first: child.version });
  if (isLaunchedOnly(child)) return undefined;
  const created = newEvaluation(child, evaluation);
  putEvaluations(tx, [created]);
  return created;
}

/** Returns the first id that no job has. @param idOf - the id for each attempt, beginning with 0 */
export function freeId(
  reader: StateReader,
  { namespace }: Pick<JobKey, 'namespace'>,
  idOf: (attempt: number) => string,
) {
  for (let attempt = 0; ; attempt += 1) {
    const id = idOf(attempt);
    if (reader.get(JOBS, jobKey({ namespace, id })) === undefined) return id;
  }
}
