import type { Allocation, Job } from '@steppe/domain';
import { hasStickyDisk, isTerminalAllocation, wasSetUp, type DiskDemand } from '@steppe/domain/internal';
import { isReplaceable } from '../reconcile/reschedule.js';
import { hasLostReconnect, isDisplaced } from '../reconcile/replacement-history.js';

/** How long a disk is kept for a replacement that finds no node. */
const RESERVATION_MS = 3_600_000;

export interface DiskDemandContext {
  /** The current version of the allocation's job. */
  readonly job: Job | undefined;
  readonly allocation: (id: string) => Allocation | undefined;
  readonly nowMs: number;
}

/**
 * Whether a replacement still needs an allocation: to migrate its ephemeral disk, or to find the predecessor that has
 * it.
 */
export function diskDemand(source: Allocation, { job, allocation, nowMs }: DiskDemandContext): DiskDemand | undefined {
  const group = job?.stop === false ? job.taskGroups.find(({ name }) => name === source.taskGroup) : undefined;
  if (!hasStickyDisk(group)) return undefined;
  let last = source;
  while (last.nextAllocation !== '') {
    const next = allocation(last.nextAllocation);
    if (next !== undefined && hasLostReconnect(next)) break;
    if (next === undefined || wasSetUp(next)) return undefined;
    last = next;
  }
  if (!isTerminalAllocation(last)) {
    return last.nodeId !== source.nodeId && group?.ephemeralDisk?.migrate === true ? 'fetch' : 'reserved';
  }
  const isRescheduled =
    last.desiredStatus === 'run' && isReplaceable({ ...last, nextAllocation: '' }, group?.reschedulePolicy);
  return (isRescheduled || isDisplaced(last)) && nowMs - last.modifyTimeMs < RESERVATION_MS ? 'reserved' : undefined;
}
