import type { StateReader, StateTransaction } from '@steppe/state';
import { ALLOC_TOMBSTONES, tombstoneOrder } from '@steppe/state/internal';

/** A count and not an age, so that neither a long absence nor a wrong clock loses an order. */
export const MAX_TOMBSTONES = 10_000;

/** Each tombstone beyond the limit displaces the oldest. */
export function putTombstone(tx: StateTransaction, id: string, nodeId: string, uploads: readonly string[] = []): void {
  const oldest = oldestIfFull(tx);
  if (oldest !== undefined) tx.delete(ALLOC_TOMBSTONES, oldest.id);
  tx.put(ALLOC_TOMBSTONES, { id, nodeId, index: tx.index, ...(uploads.length > 0 && { uploads }) });
}

/** No tombstone that is newer than this index has been displaced. */
export const displacedUpTo = (reader: StateReader): number => oldestIfFull(reader)?.index ?? 0;

/** The allocations that a node is ordered to remove, if it knows the orders up to `minIndex`. */
export function tombstonesOf(reader: StateReader, nodeId: string, minIndex: number): readonly string[] {
  const range = { prefix: `${nodeId}/`, from: tombstoneOrder(nodeId, minIndex + 1) };
  return Array.from(reader.ordered(ALLOC_TOMBSTONES, 'node', range), ({ id }) => id);
}

function oldestIfFull(reader: StateReader): { readonly id: string; readonly index: number } | undefined {
  const [oldest] = reader.count(ALLOC_TOMBSTONES) < MAX_TOMBSTONES ? [] : reader.ordered(ALLOC_TOMBSTONES, 'age');
  return oldest;
}
