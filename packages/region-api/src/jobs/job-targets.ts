import type { Allocation, Evaluation, JobKey } from '@steppe/domain';
import { isLaunchedOnly, isTerminalAllocation } from '@steppe/domain/internal';
import { readJob } from '@steppe/region';
import { EVALUATIONS, JOBS, type StateReader, type WatchTarget } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, JOB_CHILDREN, jobKey, SCALING_EVENTS } from '@steppe/state/internal';
import { existenceOf, inNamespace, ofJob, onlyRows } from '../shared/watch-targets.js';

/** A list with a prefix watches each of up to this many jobs, and otherwise its namespace. */
const MAX_WATCHED_JOBS = 64;

const COUNTED_ALLOCATIONS: WatchTarget<Allocation> = {
  table: ALLOCATIONS,
  mattersName: 'counted',
  matters: (before, after) => before?.clientStatus !== after?.clientStatus,
};

const QUEUING_EVALUATIONS: WatchTarget<Evaluation> = {
  table: EVALUATIONS,
  mattersName: 'queuing',
  matters: onlyRows(({ queuedAllocations }) => Object.keys(queuedAllocations).length > 0),
};

const isSameStatus = (before: Allocation | undefined, after: Allocation | undefined): boolean =>
  before?.clientStatus === after?.clientStatus &&
  before?.deploymentStatus?.healthy === after?.deploymentStatus?.healthy &&
  before?.deploymentStatus?.canary === after?.deploymentStatus?.canary;

const isLive = (allocation: Allocation | undefined): boolean =>
  allocation !== undefined && !isTerminalAllocation(allocation);

const LIVE_ALLOCATIONS: WatchTarget<Allocation> = {
  table: ALLOCATIONS,
  mattersName: 'live',
  matters: (before, after) => isLive(before) !== isLive(after) || (isLive(after) && !isSameStatus(before, after)),
};

const ALLOCATION_STATUSES: WatchTarget<Allocation> = {
  table: ALLOCATIONS,
  mattersName: 'statuses',
  matters: (before, after) =>
    !isSameStatus(before, after) ||
    before?.jobVersion !== after?.jobVersion ||
    before?.followupEvalId !== after?.followupEvalId,
};

export const jobRow = (key: JobKey): WatchTarget => ({ table: JOBS, key: jobKey(key) });

/** All rows of a job in a table. The job's own creation and deletion decide which of them are shown. */
export const rowsOfJob = (target: WatchTarget, key: JobKey): readonly WatchTarget[] => [
  existenceOf(JOBS, jobKey(key)),
  ofJob(target, key),
];

export const summaryTargets = (key: JobKey): readonly WatchTarget[] => [
  jobRow(key),
  { table: JOB_CHILDREN, key: jobKey(key) },
  ofJob(COUNTED_ALLOCATIONS, key),
  ofJob(QUEUING_EVALUATIONS, key),
];

export const scaleStatusTargets = (key: JobKey): readonly WatchTarget[] => [
  jobRow(key),
  ofJob(LIVE_ALLOCATIONS, key),
  ofJob({ table: SCALING_EVENTS }, key),
];

/** For the jobs of a namespace with their summaries. */
export function jobListTargets(namespace: string): readonly WatchTarget[] {
  if (latestList?.namespace !== namespace) {
    const all = [{ table: JOBS }, { table: JOB_CHILDREN }, COUNTED_ALLOCATIONS, QUEUING_EVALUATIONS];
    latestList = { namespace, targets: all.map((target) => inNamespace(target, namespace)) };
  }
  return latestList.targets;
}

let latestList: { readonly namespace: string; readonly targets: readonly WatchTarget[] } | undefined;

/** Like {@link jobListTargets}, for the jobs whose IDs have a prefix. */
export function jobPrefixTargets(reader: StateReader, namespace: string, idPrefix: string): readonly WatchTarget[] {
  if (namespace === '*' || idPrefix === '') return jobListTargets(namespace);
  const prefix = jobKey({ namespace, id: idPrefix });
  const jobs: JobKey[] = [];
  for (const row of reader.range(JOBS, { prefix }))
    if (jobs.push(row) > MAX_WATCHED_JOBS) return jobListTargets(namespace);
  return [{ table: JOBS, prefix }, ...jobs.flatMap(summaryTargets)];
}

export const statusListTargets = (namespace: string): readonly WatchTarget[] =>
  [{ table: JOBS }, { table: DEPLOYMENTS }, ALLOCATION_STATUSES].map((target) => inNamespace(target, namespace));

export function statusTargets(reader: StateReader, key: JobKey): readonly WatchTarget[] {
  const job = readJob(reader, key);
  if (job === undefined) return [jobRow(key)];
  const children = isLaunchedOnly(job) ? [{ table: JOBS, prefix: `${jobKey(key)}/` }] : [];
  return [jobRow(key), ofJob(ALLOCATION_STATUSES, key), ofJob({ table: DEPLOYMENTS }, key), ...children];
}
