import type { StateStore, StateTransaction } from '@steppe/state';
import { isSteppeError } from '@steppe/values';

/** A transaction blocks the event loop. */
const MAX_ITEMS = 500;
/** Leaves room for the rows that a batch changes besides its items, such as their job. */
const HEADROOM = 0.9;

/** The number of items of one row each that a commit of this store holds. */
export const batchSizeOf = ({ limits }: Pick<StateStore, 'limits'>): number =>
  Math.max(1, Math.min(MAX_ITEMS, Math.floor((limits?.mutations ?? Number.POSITIVE_INFINITY) * HEADROOM)));

/**
 * Writes items in transactions of at most `maxItems`. A batch that is too large for the state engine is reduced in
 * proportion, and so are the next ones.
 * @param write - writes a batch and returns the index of the write. If its rows can be large, it passes `options` to
 * `transact`, so that the engine takes its slow path only for a single item
 * @returns index of the last write; 0 if there are no items
 */
export async function writeInBatches<T>(
  items: readonly T[],
  write: (batch: readonly T[], options: { readonly canSplit: boolean }) => Promise<number>,
  maxItems: number = MAX_ITEMS,
): Promise<number> {
  let index = 0;
  for (let start = 0, size = maxItems; start < items.length; ) {
    const batch = items.slice(start, start + size);
    try {
      index = await write(batch, { canSplit: batch.length > 1 });
      start += batch.length;
      // A few large items must not leave all others with tiny batches.
      size = Math.min(maxItems, size + 1);
    } catch (error) {
      if (batch.length === 1 || !isSteppeError(error, 'STATE_TRANSACTION_TOO_LARGE')) throw error;
      size = Math.max(1, Math.floor(batch.length * fittingShare(error.detail) * HEADROOM));
    }
  }
  return index;
}

function fittingShare(detail: object): number {
  const { size, limit } = detail as { readonly size?: number; readonly limit?: number };
  return size !== undefined && limit !== undefined && limit < size ? limit / size : 0.5;
}

/** Runs `write` for each item, in as many transactions as that takes. */
export function writeEach<T>(
  state: StateStore,
  items: readonly T[],
  write: (tx: StateTransaction, item: T) => void,
): Promise<number> {
  const writeAll = (tx: StateTransaction, batch: readonly T[]): void => batch.forEach((item) => write(tx, item));
  return writeInBatches(
    items,
    async (batch, options) => (await state.transact((tx) => writeAll(tx, batch), options)).index,
    batchSizeOf(state),
  );
}
