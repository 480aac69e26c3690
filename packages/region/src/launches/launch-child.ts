import type { Evaluation, Job, JobKey, NewEvaluation } from '@steppe/domain';
import { isLaunchedOnly, newEvaluation } from '@steppe/domain';
import type { StateReader, StateTransaction } from '@steppe/state';
import { jobKey, JOBS } from '@steppe/state';
import type { JobAuthor } from '../jobs/store-job.js';
import { storeJob } from '../jobs/store-job.js';
import { putEvaluations } from '../scheduling/region-writes.js';

export interface ChildDetails {
  readonly id: string;
  readonly author: JobAuthor;
  /** What distinguishes the child from its parent. */
  readonly changes: Partial<Job>;
  readonly evaluation: NewEvaluation;
  /** `server.job_tracked_versions`. */
  readonly trackedVersions: number;
}

/**
 * Registers a copy of a job, together with its evaluation.
 * @returns `undefined` if the copy does not run itself, because it is periodic
 */
export function launchChild(
  tx: StateTransaction,
  parent: Job,
  { id, author, changes, evaluation, trackedVersions }: ChildDetails,
): Evaluation | undefined {
  const child: Job = {
    ...parent,
    id,
    name: id,
    parentId: parent.id,
    stable: false,
    // A tag would protect the child from garbage collection.
    versionTag: undefined,
    submitTimeMs: evaluation.nowMs,
    jobModifyIndex: tx.index,
    ...changes,
  };
  storeJob(tx, child, author, { keep: trackedVersions, first: parent.version });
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
