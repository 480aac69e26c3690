import type { Job, JobKey } from '@steppe/domain';
import { isJobOver } from '@steppe/scheduler/internal';
import type { StateReader, StateStore, StateTransaction } from '@steppe/state';
import { SCALING_EVENTS } from '@steppe/state/internal';
import { isSteppeError } from '@steppe/values';
import { purgeJobParts } from '../jobs/purge-job.js';
import { storeStoppedJob } from '../jobs/store-job.js';
import { deleteAllocations } from './allocation-deletes.js';
import { batchSizeOf, writeInBatches } from './write-in-batches.js';
import { allocationsOfJob, deleteJob, readJob } from './job-rows.js';
import { scalingEventKeys } from './scaling-events.js';
import { SchedulingStateView } from './scheduling-state-view.js';

/** A job with more allocations is not deleted in one transaction. */
const MAX_ALLOCATIONS_AT_ONCE = 16;
/** The keys of more groups' scaling events may not fit into one commit. */
const MAX_SCALED_GROUPS_AT_ONCE = 100;

/** Deletes those of the jobs that are still over and have no tag. If that is interrupted, no finished work runs again. */
export async function collectJobs(state: StateStore, keys: readonly JobKey[], nowMs: number): Promise<void> {
  const writeAll = <T>(
    items: readonly T[],
    write: (tx: StateTransaction, batch: readonly T[]) => void,
  ): Promise<number> =>
    writeInBatches(
      items,
      async (batch, options) => (await state.transact((tx) => write(tx, batch), options)).index,
      batchSizeOf(state),
    );
  const stop = (key: JobKey): Promise<unknown> =>
    state.transact((tx) => {
      const job = jobIfUnneeded(tx, key);
      if (job?.stop === false) storeStoppedJob(tx, job, { keep: Infinity });
    });
  for (const key of keys) {
    await writeAll(scalingEventKeys(state.snapshot(), key).slice(MAX_SCALED_GROUPS_AT_ONCE), (tx, batch) => {
      if (jobIfUnneeded(tx, key) !== undefined) for (const each of batch) tx.delete(SCALING_EVENTS, each);
    });
    const allocations = [...allocationsOfJob(state.snapshot(), key)];
    if (allocations.length <= MAX_ALLOCATIONS_AT_ONCE) continue;
    await stop(key);
    await writeAll(allocations, (tx, batch) => {
      if (jobIfUnneeded(tx, key)?.stop === true) deleteAllocations(tx, batch);
    });
  }
  const deleteAll = async (batch: readonly JobKey[], options: { readonly canSplit: boolean }): Promise<number> => {
    const { index } = await state.transact((tx) => {
      for (const key of batch) if (jobIfUnneeded(tx, key) !== undefined) deleteJob(tx, key);
    }, options);
    return index;
  };
  await writeInBatches(
    keys,
    async (batch, options) => {
      try {
        return await deleteAll(batch, options);
      } catch (error) {
        const [key, ...others] = batch;
        if (key === undefined || others.length > 0 || !isSteppeError(error, 'STATE_TRANSACTION_TOO_LARGE')) throw error;
        // The job is deleted in batches, so that its many deployments, claims or versions do not block the collection
        // of all other jobs.
        await stop(key);
        await purgeJobParts(state, key, nowMs, (reader) => jobIfUnneeded(reader, key)?.stop === true);
        return deleteAll(batch, options);
      }
    },
    batchSizeOf(state),
  );
}

function jobIfUnneeded(reader: StateReader, key: JobKey): Job | undefined {
  const job = readJob(reader, key);
  return job !== undefined && isJobOver(job) && !new SchedulingStateView(reader).hasTag(key) ? job : undefined;
}
