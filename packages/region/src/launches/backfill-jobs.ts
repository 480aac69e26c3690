import type { Job, JobKey } from '@steppe/domain';
import type { Clock } from '@steppe/runtime';
import { TimeSlicer } from '@steppe/runtime';
import type { StateReader, StateStore } from '@steppe/state';
import { jobKey, JOBS, PERIODIC_LAUNCHES, SCALING_POLICIES } from '@steppe/state';
import { normalizeStoredJob } from '../jobs/admit-job.js';
import { writeInBatches } from '../scheduling/in-batches.js';
import { jobOfRow, readJob } from '../scheduling/job-rows.js';
import { beginSchedule, isScheduled } from './launch-times.js';
import { putPolicies } from './scaling-policies.js';

/** Backfills the launch schedules and scaling policies of jobs that earlier versions of Steppe stored. */
export async function backfillJobs(state: StateStore, clock: Clock): Promise<void> {
  const snapshot = state.snapshot();
  const turns = new TimeSlicer(clock);
  const found: JobKey[] = [];
  for (const row of snapshot.range(JOBS)) {
    if (turns.isOver) await turns.next();
    if (needsBackfill(snapshot, jobOfRow(snapshot, row))) found.push(row);
  }
  const submitTimeMs = clock.now();
  await writeInBatches(found, async (batch) => {
    const { index } = await state.transact((tx) => {
      for (const key of batch) {
        const job = readJob(tx, key);
        if (job === undefined || !needsBackfill(tx, job)) continue;
        beginSchedule(tx, { ...job, submitTimeMs });
        putPolicies(tx, normalizeStoredJob(job));
      }
    });
    return index;
  });
}

function needsBackfill(reader: StateReader, job: Job): boolean {
  if (isScheduled(job)) return reader.get(PERIODIC_LAUNCHES, jobKey(job)) === undefined;
  const hasPolicies = job.parentId === '' && job.taskGroups.some(({ scaling }) => scaling !== undefined);
  return hasPolicies && [...reader.find(SCALING_POLICIES, 'job', jobKey(job))].length === 0;
}
