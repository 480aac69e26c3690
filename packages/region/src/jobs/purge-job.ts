import type { Evaluation, JobKey } from '@steppe/domain';
import {
  EVALUATIONS,
  JOB_VERSIONS,
  JOBS,
  type StateReader,
  type StateStore,
  type StateTransaction,
} from '@steppe/state';
import { DEPLOYMENTS, JOB_SUBMISSIONS, jobKey, jobVersionKey, SCALING_EVENTS } from '@steppe/state/internal';
import { deleteAllocations } from '../scheduling/allocation-deletes.js';
import { batchSizeOf, writeInBatches } from '../scheduling/write-in-batches.js';
import { waitingEvaluations } from '../scheduling/job-activity.js';
import {
  allocationsOfJob,
  deleteJob,
  deploymentsOfJob,
  MAX_VERSIONS_AT_ONCE,
  readJob,
} from '../scheduling/job-rows.js';
import { scalingEventKeys } from '../scheduling/scaling-events.js';
import { claimsOfJob, purgeClaim } from '../volumes/volume-claims.js';

/** A purge of more rows would block the event loop for too long. */
const MAX_ROWS_AT_ONCE = 500;

type Identified = { readonly id: string };

/** A kind of row of which a job can have any number. */
interface JobPart {
  rows(reader: StateReader, key: JobKey): Iterable<Identified>;
  remove(tx: StateTransaction, id: string, nowMs: number): void;
}

const PARTS: readonly JobPart[] = [
  { rows: deploymentsOfJob, remove: (tx, id) => tx.delete(DEPLOYMENTS, id) },
  { rows: allocationsOfJob, remove: (tx, id) => deleteAllocations(tx, [{ id }]) },
  { rows: claimsOfJob, remove: purgeClaim },
  { rows: earlierVersions, remove: deleteEarlierVersion },
  {
    rows: (reader, key) => scalingEventKeys(reader, key).map((id) => ({ id })),
    remove: (tx, id) => tx.delete(SCALING_EVENTS, id),
  },
  {
    rows: (reader, key) => waitingEvaluations(reader, key, 'pending'),
    remove: (tx, id, nowMs) => complete(tx, tx.get(EVALUATIONS, id), nowMs),
  },
];

/**
 * The versions to delete in batches, because tags let a job keep any number of them. The newest versions are deleted
 * together with the job.
 */
function earlierVersions(reader: StateReader, key: JobKey): readonly Identified[] {
  const versions = [...reader.find(JOB_VERSIONS, 'job', jobKey(key))].slice(0, -MAX_VERSIONS_AT_ONCE);
  return versions.map(({ version }) => ({ id: jobVersionKey(key, version) }));
}

function deleteEarlierVersion(tx: StateTransaction, id: string): void {
  const job = tx.get(JOB_VERSIONS, id);
  // The job may have been purged and registered again.
  if (job === undefined || tx.get(JOBS, jobKey(job))?.version === job.version) return;
  tx.delete(JOB_SUBMISSIONS, id);
  tx.delete(JOB_VERSIONS, id);
}

/** Deletes a job, and completes its pending evaluations. */
export function purgeJob(tx: StateTransaction, key: JobKey, nowMs: number): void {
  deleteJob(tx, key);
  for (const each of waitingEvaluations(tx, key, 'pending')) complete(tx, each, nowMs);
}

/** Whether {@link purgeJob} needs {@link purgeJobParts} first, whatever the engine's limit. */
export function isLargeJob(reader: StateReader, key: JobKey): boolean {
  if (readJob(reader, key) === undefined) return false;
  let count = 0;
  for (const part of PARTS) {
    for (const _ of part.rows(reader, key)) {
      count += 1;
      if (count > MAX_ROWS_AT_ONCE) return true;
    }
  }
  return false;
}

/**
 * Does most of the work of {@link purgeJob} in batches. The job must be stopped, or its allocations are replaced.
 * @param shouldDelete - runs in each transaction; default: true
 */
export async function purgeJobParts(
  state: StateStore,
  key: JobKey,
  nowMs: number,
  shouldDelete?: (reader: StateReader) => boolean,
): Promise<void> {
  for (const part of PARTS) {
    await writeInBatches(
      [...part.rows(state.snapshot(), key)],
      async (batch, options) => {
        const { index } = await state.transact((tx) => {
          if (shouldDelete?.(tx) !== false) for (const { id } of batch) part.remove(tx, id, nowMs);
        }, options);
        return index;
      },
      batchSizeOf(state),
    );
  }
}

function complete(tx: StateTransaction, evaluation: Evaluation | undefined, nowMs: number): void {
  if (evaluation?.status !== 'pending') return;
  const statusDescription = `job ${evaluation.jobId} deleted`;
  tx.put(EVALUATIONS, { ...evaluation, status: 'complete', statusDescription, modifyTimeMs: nowMs });
}
