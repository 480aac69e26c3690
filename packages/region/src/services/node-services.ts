import type { StateStore } from '@steppe/state';
import { ALLOCATIONS, SERVICE_INSTANCES } from '@steppe/state/internal';
import { batchSizeOf, writeInBatches } from '../scheduling/write-in-batches.js';
import { touchInstance } from './service-writes.js';

/**
 * Wakes the blocking queries and event streams of a node's services. Their health is derived from the node's status when
 * they are read, so this need not be part of the transaction that changes the status, for which it may be too large.
 */
export async function touchServicesOfNode(state: StateStore, nodeId: string): Promise<void> {
  const snapshot = state.snapshot();
  const ids = [...snapshot.find(ALLOCATIONS, 'node', nodeId)].flatMap((allocation) =>
    Array.from(snapshot.find(SERVICE_INSTANCES, 'allocation', allocation.id), ({ id }) => id),
  );
  const write = async (batch: readonly string[]): Promise<number> => {
    const { index } = await state.transact((tx) => {
      for (const id of batch) touchInstance(tx, id);
    });
    return index;
  };
  // Each instance also changes the row of its service.
  await writeInBatches(ids, write, Math.ceil(batchSizeOf(state) / 2));
}
