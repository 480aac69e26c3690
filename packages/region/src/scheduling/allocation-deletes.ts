import type { Allocation } from '@steppe/domain';
import type { StateTransaction } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state/internal';
import { putTombstone } from '../nodes/alloc-tombstones.js';
import { deleteServices } from '../services/service-writes.js';
import { poststopUploads } from '../uploads/upload-rows.js';

/** Deletes allocations with their services, and orders their nodes to remove them. */
export function deleteAllocations(tx: StateTransaction, allocations: Iterable<Pick<Allocation, 'id'>>): void {
  for (const { id } of allocations) {
    const allocation = tx.get(ALLOCATIONS, id);
    if (allocation !== undefined) putTombstone(tx, id, allocation.nodeId, poststopUploads(tx, allocation));
    tx.delete(ALLOCATIONS, id);
    deleteServices(tx, id);
  }
}
