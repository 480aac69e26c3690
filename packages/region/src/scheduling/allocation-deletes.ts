import type { Allocation } from '@steppe/domain';
import { ALLOCATIONS, type StateTransaction } from '@steppe/state';
import { putTombstone } from '../nodes/alloc-tombstones.js';
import { deleteServices } from '../services/service-writes.js';

/** Deletes allocations with their services, and tells the nodes that may still run them. */
export function deleteAllocations(tx: StateTransaction, allocations: Iterable<Pick<Allocation, 'id'>>): void {
  for (const { id } of allocations) {
    const allocation = tx.get(ALLOCATIONS, id);
    if (allocation !== undefined && !isEndReported(allocation)) putTombstone(tx, id, allocation.nodeId);
    tx.delete(ALLOCATIONS, id);
    deleteServices(tx, id);
  }
}

/** An allocation has failed as soon as one of its tasks has. */
function isEndReported({ clientStatus, taskStates }: Allocation): boolean {
  if (clientStatus !== 'failed') return clientStatus === 'complete';
  const tasks = Object.values(taskStates);
  return tasks.length > 0 && tasks.every(({ state }) => state === 'dead');
}
