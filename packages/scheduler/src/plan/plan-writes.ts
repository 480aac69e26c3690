import type { Allocation, AllocationStop, Plan, PlanResult } from '@steppe/domain';
import { isClientTerminal, isServerTerminal, successorsOf } from '@steppe/domain/internal';
import { allocationFinder } from '../state/allocation-finder.js';
import type { SchedulingState } from '../state/scheduling-state.js';

/**
 * Returns the allocations to write for the committed part of a plan. The writer sets their indexes. These are server
 * writes, so `allocModifyIndex` increases as well, and the evaluation gets the modify index of the write.
 * @param state - the state that the write builds on
 * @param place - creates the row for a new allocation; default: {@link newlyPlaced}
 */
export function planWrites(
  state: SchedulingState,
  { job: { namespace, id } }: Plan,
  { nodeUpdate, nodeAllocation }: PlanResult,
  nowMs: number,
  place: (placed: Allocation) => Allocation = (placed) => newlyPlaced(placed, nowMs),
): readonly Allocation[] {
  const known = allocationFinder(state, namespace, id);
  const written = new Map<string, Allocation>();
  const current = (allocationId: string): Allocation | undefined => written.get(allocationId) ?? known(allocationId);
  for (const stop of Object.values(nodeUpdate).flat()) {
    const allocation = current(stop.allocationId);
    if (allocation === undefined) continue;
    const successors = allocation.awaitsSuccessor
      ? successorsOf(allocation, state.allocationsOfJob(namespace, id))
      : [];
    const nextAllocation = successors[0]?.id ?? allocation.nextAllocation;
    written.set(allocation.id, { ...stopped(allocation, stop), nextAllocation, modifyTimeMs: nowMs });
  }
  const job = state.job(namespace, id);
  /** The job may have been stopped, purged, or purged and registered again since it was planned. */
  const takes = ({ jobModifyIndex }: Allocation): boolean =>
    job !== undefined && !job.stop && jobModifyIndex >= job.createIndex;
  for (const placed of Object.values(nodeAllocation).flat()) {
    const before = current(placed.id);
    if (before === undefined) {
      if (!takes(placed)) continue;
      written.set(placed.id, place(placed));
      const previous = current(placed.previousAllocation);
      if (previous !== undefined)
        written.set(previous.id, { ...previous, nextAllocation: placed.id, modifyTimeMs: nowMs });
    } else if (!isServerTerminal(before)) {
      // If the task states do not say when an allocation ended, its modify time does.
      const modifyTimeMs = isClientTerminal(before) ? before.modifyTimeMs : nowMs;
      written.set(placed.id, { ...updated(before, placed), modifyTimeMs });
    }
  }
  return [...written.values()];
}

/** Sets the timestamps of a newly placed allocation. */
export const newlyPlaced = (placed: Allocation, nowMs: number): Allocation => ({
  ...placed,
  createTimeMs: nowMs,
  modifyTimeMs: nowMs,
});

function stopped(allocation: Allocation, stop: AllocationStop): Allocation {
  const { desiredDescription, clientStatus, followupEvalId } = stop;
  return {
    ...allocation,
    desiredStatus: isServerTerminal(allocation) ? allocation.desiredStatus : 'stop',
    desiredDescription,
    // The client's report of how the allocation ended takes precedence.
    clientStatus: isClientTerminal(allocation) ? allocation.clientStatus : (clientStatus ?? allocation.clientStatus),
    followupEvalId: followupEvalId ?? allocation.followupEvalId,
  };
}

/**
 * Copies `awaitsSuccessor` from the stored allocation. Only the drainer sets that mark, and it may have done so since
 * the plan was made.
 */
export function withSuccessorMark({ awaitsSuccessor }: Allocation, placed: Allocation): Allocation {
  if (placed.awaitsSuccessor === awaitsSuccessor) return placed;
  const { awaitsSuccessor: _, ...unmarked } = placed;
  return awaitsSuccessor === true ? { ...unmarked, awaitsSuccessor } : unmarked;
}

/** Updates an allocation but keeps the client state that its node reported, unless the node has disconnected. */
function updated(before: Allocation, placed: Allocation): Allocation {
  const { deploymentStatus, desiredTransition } = before;
  const isSameDeployment = placed.deploymentId === before.deploymentId;
  const goesAway = placed.clientStatus === 'unknown' && !isClientTerminal(before);
  return {
    ...withSuccessorMark(before, placed),
    ...((before.csiClaims ?? placed.csiClaims) && { csiClaims: before.csiClaims }),
    clientStatus: goesAway ? 'unknown' : before.clientStatus,
    allocStates: goesAway ? placed.allocStates : before.allocStates,
    clientDescription: before.clientDescription,
    taskStates: before.taskStates,
    nextAllocation: before.nextAllocation,
    // A new deployment resets the health, and makes its own decision about rescheduling.
    deploymentStatus: isSameDeployment ? deploymentStatus : undefined,
    desiredTransition:
      isSameDeployment || desiredTransition === undefined
        ? desiredTransition
        : { ...desiredTransition, reschedule: false },
    createIndex: before.createIndex,
    createTimeMs: before.createTimeMs,
  };
}
