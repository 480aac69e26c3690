import { isTerminalAllocation, type Allocation, type Deployment, type Evaluation, type JobKey } from '@steppe/domain';
import { ALLOCATIONS, DEPLOYMENTS, EVALUATIONS, jobKey, type JobRow, type StateReader } from '@steppe/state';

/** Number of a job's evaluations that {@link jobEvalIndex} reads. */
const MAX_COMPARED = 32;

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

/** Yields one evaluation of the job, if there is any: one that is not terminal, if possible. */
export function* mostOpenEvaluation(reader: StateReader, job: JobKey): Generator<Evaluation, undefined> {
  const [open] = reader.ordered(EVALUATIONS, 'openOfJob', { prefix: `${jobKey(job)} ` });
  const [found] = open === undefined ? reader.find(EVALUATIONS, 'job', jobKey(job)) : [open];
  if (found !== undefined) yield found;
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
