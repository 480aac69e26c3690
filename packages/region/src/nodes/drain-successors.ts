// The rules for allocations that keep running during a drain until their successors are healthy.
import type { Allocation, JobKey } from '@steppe/domain';
import { follows, isServerTerminal, isTerminalAllocation, successorsOf } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import { waitingEvaluations } from '../scheduling/job-activity.js';
import { allocationsOfJob } from '../scheduling/job-rows.js';

/** The progress of an allocation's successor. `none` means that the scheduler has run and has not placed one. */
export type Succession = 'healthy' | 'starting' | 'failing' | 'none';

const CANCELED = 'alloc not needed because the drain was canceled';

export const jobKeyOf = ({ namespace, jobId }: Allocation): JobKey => ({ namespace, id: jobId });

export const awaitingSuccessors = (reader: StateReader): Iterable<Allocation> =>
  reader.find(ALLOCATIONS, 'awaitsSuccessor', 'true');

/** @param isAvailable - whether an allocation runs, and is not about to leave its node */
export function successionOf(
  reader: StateReader,
  allocation: Allocation,
  isAvailable: (successor: Allocation) => boolean,
): Succession {
  const later = [...allocationsOfJob(reader, jobKeyOf(allocation))].filter((each) => follows(each, allocation));
  const successors = successorsOf(allocation, later);
  if (successors.some((each) => isHealthy(each) && isAvailable(each))) return 'healthy';
  // A canary may have taken the only room, and serves once it is healthy.
  const canaries = later.filter((each) => each.deploymentStatus?.canary && !isHealthy(each) && !isServerTerminal(each));
  const awaited = [...successors, ...canaries];
  if (awaited.length > 0) return awaited.every(isFailing) ? 'failing' : 'starting';
  if (isBeingScheduled(reader, jobKeyOf(allocation))) return 'starting';
  // A lost successor counts as failing. There was room when the drain began, so nobody has been warned of an outage.
  return later.some((each) => each.clientStatus === 'lost' && each.nextAllocation === '') ? 'failing' : 'none';
}

const isHealthy = ({ deploymentStatus }: Allocation): boolean => deploymentStatus?.healthy === true;

/** Whether a successor has failed, is unhealthy, or is another attempt after a failure. */
const isFailing = ({ deploymentStatus, clientStatus, rescheduleTracker }: Allocation): boolean =>
  deploymentStatus?.healthy === false || clientStatus === 'failed' || rescheduleTracker !== undefined;

function isBeingScheduled(reader: StateReader, job: JobKey): boolean {
  return (
    [...waitingEvaluations(reader, job, 'pending')].some(({ waitUntilMs }) => waitUntilMs === 0) ||
    [...waitingEvaluations(reader, job, 'blocked')].some(({ triggeredBy }) => triggeredBy === 'max-plan-attempts')
  );
}

/** Whether the drain of an allocation that awaits a successor has been canceled, and no plan for it is under way. */
export function isReleased(reader: StateReader, allocation: Allocation): boolean {
  if (allocation.awaitsSuccessor !== true || isTerminalAllocation(allocation)) return false;
  const node = reader.get(NODES, allocation.nodeId);
  // An allocation whose node has been purged is about to be lost, and needs its successor.
  return node !== undefined && node.drain === undefined && !isBeingScheduled(reader, jobKeyOf(allocation));
}

/**
 * The rows to write so that an allocation gets its slot back. A successor that is healthy with a newer version stays,
 * as after a promotion.
 */
export function releaseWrites(reader: StateReader, allocation: Allocation, nowMs: number): readonly Allocation[] {
  const { awaitsSuccessor: _, ...released } = allocation;
  // `alloc stop` or a deadline has already ended the allocation's wait.
  if (allocation.desiredTransition?.migrate === true) return [released];
  const stopped = successorsOf(allocation, [...allocationsOfJob(reader, jobKeyOf(allocation))])
    .filter((each) => !isHealthy(each) || each.jobModifyIndex === allocation.jobModifyIndex)
    .map((each) => ({ ...each, desiredStatus: 'stop', desiredDescription: CANCELED, modifyTimeMs: nowMs }));
  return [released, ...stopped];
}
