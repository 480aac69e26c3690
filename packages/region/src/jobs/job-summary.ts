import type { Evaluation, Job } from '@steppe/domain';
import type { StateReader } from '@steppe/state';
import { childCounts } from '../launches/job-children.js';
import { allocationsOfJob, evaluationsOfJob } from '../scheduling/job-rows.js';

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
  for (const { taskGroup, clientStatus } of allocationsOfJob(reader, job)) {
    const field = COUNTED[clientStatus];
    if (field === undefined) continue;
    const group = groups.get(taskGroup) ?? zeroCounts();
    groups.set(taskGroup, group);
    group[field] += 1;
  }
  const queued = job.stop ? {} : (newestCount(reader, job)?.queuedAllocations ?? {});
  for (const [name, count] of Object.entries(queued)) {
    const group = groups.get(name);
    if (group !== undefined) group.Queued = count;
  }
  return Object.fromEntries(groups);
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

/**
 * The evaluation with the latest count of queued allocations. Ignores evaluations of an earlier job with the same name,
 * and canceled ones: they keep the count from when they were blocked, and are written together with the evaluation that
 * placed their allocations.
 */
function newestCount(reader: StateReader, job: Job): Evaluation | undefined {
  let newest: Evaluation | undefined;
  for (const evaluation of evaluationsOfJob(reader, job)) {
    const { createIndex, queuedAllocations, status } = evaluation;
    if (createIndex < job.createIndex || status === 'canceled' || Object.keys(queuedAllocations).length === 0) continue;
    if (newest === undefined || evaluation.modifyIndex > newest.modifyIndex) newest = evaluation;
  }
  return newest;
}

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
