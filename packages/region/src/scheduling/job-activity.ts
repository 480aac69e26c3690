import type { Allocation, Deployment, Evaluation, Job, JobKey } from '@steppe/domain';
import { isTerminalAllocation } from '@steppe/domain/internal';
import { EVALUATIONS, type JobRow, type StateReader } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, jobKey } from '@steppe/state/internal';

/** Number of a job's evaluations that {@link jobEvalIndex} reads. */
const MAX_COMPARED = 32;
const FOLLOW_UPS: ReadonlySet<string> = new Set(['max-disconnect-timeout', 'alloc-reschedule', 'alloc-failure']);

/**
 * The id at which the last search found a live allocation of a job. The next one starts there, so that a job whose
 * allocations end one by one is not read again for each. Unlike an index, this costs other writes nothing.
 */
const lastLive = new WeakMap<JobRow, string>();

/** Yields one allocation of the job that is not terminal, if there is any. Reads nothing until it is iterated. */
export function* anyLiveAllocation(reader: StateReader, job: JobRow): Generator<Allocation, undefined> {
  let isFirst = true;
  for (const allocation of allocationsFrom(reader, job, lastLive.get(job))) {
    if (!isTerminalAllocation(allocation)) {
      if (!isFirst) lastLive.set(job, allocation.id);
      yield allocation;
      return;
    }
    isFirst = false;
  }
}

/** All allocations of a job, beginning at an id and wrapping around. */
function* allocationsFrom(reader: StateReader, job: JobKey, id: string | undefined): Generator<Allocation, undefined> {
  const prefix = `${jobKey(job)}\0`;
  if (id !== undefined) yield* reader.ordered(ALLOCATIONS, 'job', { prefix, from: `${prefix}${id}` });
  for (const allocation of reader.find(ALLOCATIONS, 'job', jobKey(job))) {
    if (id !== undefined && allocation.id >= id) return;
    yield allocation;
  }
}

export const activeDeployments = (reader: StateReader, job: JobKey): Iterable<Deployment> =>
  reader.find(DEPLOYMENTS, 'active', jobKey(job));

/** The deployments of a job, the newest first. */
export const newestDeployments = (
  reader: StateReader,
  job: JobKey,
  which: 'all' | 'successful' = 'all',
): Iterable<Deployment> =>
  reader.ordered(DEPLOYMENTS, 'createdOfJob', { prefix: `${jobKey(job)} ${which} `, reverse: true });

/** The pending or blocked evaluations of a job. Reads nothing until it is iterated. */
export function* waitingEvaluations(
  reader: StateReader,
  job: JobKey,
  status: 'pending' | 'blocked',
): Generator<Evaluation, undefined> {
  yield* reader.find(EVALUATIONS, 'openOfJob', `${jobKey(job)} ${status}`);
}

/**
 * For a job without live allocations: yields one evaluation, if there is any, and one that still has work if possible.
 * A follow-up that nothing waits for counts as complete. It is not canceled, because a stopped job may start again.
 */
export function* mostOpenEvaluation(reader: StateReader, job: Job): Generator<Pick<Evaluation, 'status'>, undefined> {
  let awaited: ReadonlySet<string> | undefined;
  for (const open of reader.ordered(EVALUATIONS, 'openOfJob', { prefix: `${jobKey(job)} ` })) {
    const { id, status, waitUntilMs, triggeredBy } = open;
    const isFollowUp = status === 'pending' && waitUntilMs > 0 && FOLLOW_UPS.has(triggeredBy);
    if (isFollowUp && !(awaited ??= awaitedFollowUps(reader, job)).has(`${triggeredBy} ${id}`)) continue;
    yield open;
    return;
  }
  const [any] = reader.find(EVALUATIONS, 'job', jobKey(job));
  if (any !== undefined) yield { status: 'complete' };
}

/** The triggers and ids of the follow-ups that will replace an ended allocation. */
function awaitedFollowUps(reader: StateReader, job: Job): ReadonlySet<string> {
  const awaited = new Set<string>();
  const groups = new Set(job.taskGroups.filter(({ count }) => count !== 0).map(({ name }) => name));
  for (const each of job.stop ? [] : reader.find(ALLOCATIONS, 'job', jobKey(job))) {
    const { followupEvalId: id, nextAllocation, clientStatus, desiredStatus } = each;
    if (id === '' || nextAllocation !== '' || clientStatus === 'complete' || !groups.has(each.taskGroup)) continue;
    awaited.add(`alloc-failure ${id}`);
    // A new version of a batch job runs from the start.
    const isOutdated = job.type === 'batch' && each.jobModifyIndex < job.jobModifyIndex;
    if (desiredStatus === 'run' && !isOutdated) awaited.add(`alloc-reschedule ${id}`);
  }
  return awaited;
}

/**
 * An index that includes all writes to the evaluations of a job; 0 if it has none. For a job with many evaluations it is
 * the index of the table, which is cheaper to wait for than the lowest one is to find.
 */
export function jobEvalIndex(reader: StateReader, job: JobKey): number {
  let index = 0;
  let compared = 0;
  for (const { modifyIndex } of reader.find(EVALUATIONS, 'job', jobKey(job))) {
    compared += 1;
    if (compared > MAX_COMPARED) return reader.tableIndex(EVALUATIONS);
    index = Math.max(index, modifyIndex);
  }
  return index;
}
