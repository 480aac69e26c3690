// Records that have ended, but still decide what runs. Without them, the next evaluation would decide otherwise.
import type { Allocation, Deployment, Job } from '@steppe/domain';
import { isServerTerminal, isTerminalAllocation } from '@steppe/domain/internal';
import { groupBy } from '@steppe/values/internal';
import { isBlameless } from '../reconcile/failed-allocations.js';
import { isDisplaced, ReplacementHistory } from '../reconcile/replacement-history.js';
import { SYSTEM_RESCHEDULE } from '../reconcile/reschedule.js';
import type { CoreLookup } from './core-state.js';

const isBatch = ({ type }: Job): boolean => type === 'batch' || type === 'sysbatch';

/** Whether a job is stopped, or is batch work that has ended. A service without allocations is still wanted. */
export const isJobOver = (job: Job): boolean => job.status === 'dead' && (job.stop || isBatch(job));

/** Whether a terminal allocation is the record of finished work, or of a failure that keeps its slot. */
export function holdsSlot(allocation: Allocation, job: Job | undefined): boolean {
  const { jobModifyIndex, nextAllocation, clientStatus, deploymentId, taskGroup } = allocation;
  if (job?.stop !== false) return false;
  const isCurrent = jobModifyIndex >= job.jobModifyIndex;
  if (isBatch(job)) return isCurrent && (nextAllocation === '' || !isServerTerminal(allocation));
  if (clientStatus !== 'failed' || isServerTerminal(allocation)) return false;
  if (job.type !== 'system') return job.taskGroups.some(({ name, count }) => name === taskGroup && count !== 0);
  return isCurrent && nextAllocation === '' && deploymentId !== '' && !isBlameless(allocation);
}

/** Whether the failure of a system job's allocation may still delay its replacement. */
export const isBackingOff = (allocation: Allocation, job: Job | undefined, nowMs: number): boolean =>
  job?.type === 'system' &&
  !job.stop &&
  allocation.clientStatus === 'failed' &&
  allocation.nextAllocation === '' &&
  nowMs - allocation.modifyTimeMs <= SYSTEM_RESCHEDULE.maxDelayMs;

/** Finds the ids of rows once for each job and state, instead of once for each row. */
function idsByJob(
  find: (job: Job, lookup: CoreLookup) => readonly { readonly id: string }[],
): (job: Job, lookup: CoreLookup) => ReadonlySet<string> {
  const found = new WeakMap<CoreLookup, WeakMap<Job, ReadonlySet<string>>>();
  return (job, lookup) => {
    const known = found.get(lookup) ?? new WeakMap<Job, ReadonlySet<string>>();
    const ids = known.get(job) ?? new Set(find(job, lookup).map(({ id }) => id));
    found.set(lookup, known.set(job, ids));
    return ids;
  };
}

const displacedIds = idsByJob(displacedOf);
const decisiveIds = idsByJob(decisiveOf);

/** Whether a service still lacks the replacement of an allocation, which gets its name and possibly its version. */
export function awaitsReplacement(allocation: Allocation, job: Job | undefined, lookup: CoreLookup): boolean {
  return (
    job?.type === 'service' && !job.stop && isDisplaced(allocation) && displacedIds(job, lookup).has(allocation.id)
  );
}

function displacedOf(job: Job, lookup: CoreLookup): readonly Allocation[] {
  const byGroup = groupBy(lookup.allocationsOfJob(job), ({ taskGroup }) => taskGroup);
  return job.taskGroups.flatMap(({ name, count = 1 }) => {
    const own = byGroup.get(name) ?? [];
    const present = own.filter(
      (each) =>
        !isTerminalAllocation(each) &&
        each.clientStatus !== 'unknown' &&
        each.deploymentStatus?.canary !== true &&
        each.awaitsSuccessor !== true,
    );
    return present.length < count ? new ReplacementHistory(own).displaced(job) : [];
  });
}

/** Whether a deployment is the verdict on its job's current version, or names the last version that was deployed. */
export function isDecisive({ id, namespace, jobId }: Deployment, lookup: CoreLookup): boolean {
  const job = lookup.job({ namespace, id: jobId });
  if (job?.stop !== false) return false;
  return decisiveIds(job, lookup).has(id);
}

function decisiveOf(job: Job, lookup: CoreLookup): readonly Deployment[] {
  const all = [...lookup.deploymentsOfJob(job)]
    .filter(({ jobCreateIndex }) => jobCreateIndex === job.createIndex)
    .toSorted((a, b) => b.createIndex - a.createIndex);
  const verdict = all.find(({ jobVersion }) => jobVersion === job.version);
  return [verdict, all.find(({ status }) => status === 'successful')].filter((each) => each !== undefined);
}
