import type { Allocation } from '@steppe/domain';
import { ALLOCATIONS, type StateTransaction } from '@steppe/state';
import { deleteServices } from '../services/service-writes.js';

/** Deletes allocations with their services. */
export function deleteAllocations(tx: StateTransaction, allocations: Iterable<Pick<Allocation, 'id'>>): void {
  for (const { id } of allocations) {
    tx.delete(ALLOCATIONS, id);
    deleteServices(tx, id);
  }
}
