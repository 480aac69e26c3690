import type { Allocation } from '@steppe/domain';
import { isTerminalAllocation } from '@steppe/domain';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state';
import type { RestartSlot } from '@steppe/state/internal';

/** Bounds the search for the latest replacement. */
const MAX_REPLACEMENTS = 32;

/** Whether a slot stays with its allocation. @param isRenewed - whether its lease has been renewed in time */
export function isSlotHeld(
  reader: StateReader,
  { allocId, deadlineAtMs }: RestartSlot,
  { isRenewed, nowMs }: { readonly isRenewed: boolean; readonly nowMs: number },
): boolean {
  const allocation = reader.get(ALLOCATIONS, allocId);
  if (allocation === undefined || nowMs >= deadlineAtMs) return false;
  // Otherwise a secret that makes tasks crash would pass through the group as fast as they fail.
  if (allocation.clientStatus === 'failed') return !hasHealthyReplacement(reader, allocation);
  return isRenewed && !isTerminalAllocation(allocation);
}

function hasHealthyReplacement(reader: StateReader, failed: Allocation): boolean {
  let next = reader.get(ALLOCATIONS, failed.nextAllocation);
  for (let count = 0; next !== undefined && count < MAX_REPLACEMENTS; count += 1) {
    if (next.clientStatus === 'running' && next.deploymentStatus?.healthy === true) return true;
    next = reader.get(ALLOCATIONS, next.nextAllocation);
  }
  return false;
}
