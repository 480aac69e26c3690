import { isSteppeError } from '@steppe/domain';

/**
 * Writes items in one transaction, and halves the batch as long as it is too large for the state engine.
 * @param write - writes a batch and returns the index of the write
 * @returns index of the last write; 0 if there are no items
 */
export async function inBatches<T>(
  items: readonly T[],
  write: (batch: readonly T[]) => Promise<number>,
): Promise<number> {
  if (items.length === 0) return 0;
  try {
    return await write(items);
  } catch (error) {
    if (items.length === 1 || !isSteppeError(error, 'STATE_TRANSACTION_TOO_LARGE')) throw error;
  }
  const half = Math.ceil(items.length / 2);
  await inBatches(items.slice(0, half), write);
  return inBatches(items.slice(half), write);
}
