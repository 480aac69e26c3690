import { createHash } from 'node:crypto';
import type { UnreadableRow } from '../change/commit.js';
import { defineTable, type RowIndexes } from '../table/table.js';

interface DiscardedRow extends RowIndexes {
  readonly row: UnreadableRow;
}

/** Unreadable rows that were overwritten or deleted, kept for manual recovery from a snapshot. */
export const DISCARDED_ROWS = defineTable<DiscardedRow>({
  name: 'discarded_rows',
  key: ({ row }) => createHash('sha256').update(JSON.stringify(row)).digest('hex'),
});
