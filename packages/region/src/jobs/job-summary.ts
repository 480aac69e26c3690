import type { Job } from '@steppe/domain';
import type { StateReader } from '@steppe/state';
import { childCounts } from '../launches/job-children.js';
import { waitingEvaluations } from '../scheduling/job-activity.js';
import { tallyOf } from './job-tally-cache.js';

/** Number of allocations of a group by status. The names are the API's. */
export interface GroupSummary {
  /** Desired but not yet placed. */
  Queued: number;
  Complete: number;
  Failed: number;
  Running: number;
  Starting: number;
  Lost: number;
  Unknown: number;
}

const COUNTED: Readonly<Record<string, keyof GroupSummary>> = {
  pending: 'Starting',
  running: 'Running',
  complete: 'Complete',
  failed: 'Failed',
  lost: 'Lost',
  unknown: 'Unknown',
};

/** Counts a job's allocations by group and status, with the queued ones from its newest evaluation. */
export function groupSummaries(reader: StateReader, job: Job): Readonly<Record<string, Readonly<GroupSummary>>> {
  const groups = new Map(job.taskGroups.map(({ name }) => [name, zeroCounts()]));
  const { allocations, newest } = tallyOf(reader, job);
  for (const { taskGroup, clientStatus, count } of allocations) {
    const field = COUNTED[clientStatus];
    if (field === undefined) continue;
    const group = groups.get(taskGroup) ?? zeroCounts();
    groups.set(taskGroup, group);
    group[field] = count;
  }
  const unplaced = Object.entries(newest?.queuedAllocations ?? {}).filter(([, count]) => count > 0);
  const queued = unplaced.length > 0 && mayStillPlace(reader, job) ? unplaced : [];
  for (const [name, count] of queued) {
    const group = groups.get(name);
    if (group !== undefined) group.Queued = count;
  }
  return Object.fromEntries(groups);
}

function mayStillPlace(reader: StateReader, job: Job): boolean {
  if (job.stop) return false;
  if (job.type !== 'service' && job.type !== 'batch') return true;
  // The evaluation that placed the rest may have been collected before the one that could not.
  return (['blocked', 'pending'] as const).some(
    (status) => waitingEvaluations(reader, job, status).next().done !== true,
  );
}

const zeroCounts = (): GroupSummary => ({
  Queued: 0,
  Complete: 0,
  Failed: 0,
  Running: 0,
  Starting: 0,
  Lost: 0,
  Unknown: 0,
});

/** Encodes the summary for the API. @param index - the latest index of the data it is based on */
export function jobSummary(reader: StateReader, job: Job, index: number) {
  const { dead, pending, running } = childCounts(reader, job);
  return {
    JobID: job.id,
    Namespace: job.namespace,
    Summary: groupSummaries(reader, job),
    Children: { Dead: dead, Pending: pending, Running: running },
    CreateIndex: job.createIndex,
    ModifyIndex: index,
  };
}
