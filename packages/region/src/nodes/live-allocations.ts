import type { Allocation } from '@steppe/domain';
import { isStopDeferrable, isTerminalAllocation } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state/internal';

/**
 * Whether the tasks of an allocation may be in service. That includes a stopped allocation whose node keeps it running
 * while it pulls the images of the replacement.
 */
export function isLive(reader: StateReader, allocation: Allocation): boolean {
  if (!isTerminalAllocation(allocation)) return true;
  if (!isStopDeferrable(allocation) || allocation.nextAllocation === '') return false;
  const replacement = reader.get(ALLOCATIONS, allocation.nextAllocation);
  return replacement?.nodeId === allocation.nodeId && !isTerminalAllocation(replacement);
}
