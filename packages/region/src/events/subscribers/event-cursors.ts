import { decimal, text, wireSchema } from '@steppe/domain';
import { decodeStored } from '@steppe/domain/internal';
import type { RowIndexes } from '@steppe/state';
import { defineTable } from '@steppe/state';

/** A position in the history of a region. */
export interface Position {
  /** The subscriber has handled all events up to this index. */
  readonly index: number;
  /** The epoch of the region that the index belongs to. */
  readonly epoch: string;
}

interface EventCursorRow extends Position, RowIndexes {
  /** Name of the subscriber. */
  readonly name: string;
}

const STORED = wireSchema({ name: text(''), index: decimal(''), epoch: text('') });

/** The progress of event subscribers, by name. Another leader continues from there. */
export const EVENT_CURSORS = defineTable<EventCursorRow>({
  name: 'event_cursors',
  isBuiltIn: true,
  key: ({ name }) => name,
  codec: {
    encode: (row) => JSON.stringify(row),
    decode: (stored) => decodeStored(STORED, JSON.parse(stored), { name: 'row', required: ['name', 'index', 'epoch'] }),
  },
});
