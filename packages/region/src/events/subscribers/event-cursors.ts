import { fields, type Infer } from '@steppe/domain/schema/internal';
import { defineTable, type RowIndexes } from '@steppe/state';
import { checkedJsonCodec } from '@steppe/state/internal';
import * as v from 'valibot';

const POSITION = fields({
  /** The subscriber has handled all events up to this index. */
  index: v.number(),
  /** The epoch of the region that the index belongs to. */
  epoch: v.string(),
});
/** A position in the history of a region. */
export interface Position extends Infer<typeof POSITION> {}

const CURSOR_ROW = fields({
  ...POSITION.entries,
  /** Name of the subscriber. */
  name: v.string(),
});
interface EventCursorRow extends Infer<typeof CURSOR_ROW>, RowIndexes {}

/** The progress of event subscribers, by name. Another leader continues from there. */
export const EVENT_CURSORS = defineTable<EventCursorRow>({
  name: 'event_cursors',
  isBuiltIn: true,
  key: ({ name }) => name,
  codec: checkedJsonCodec(CURSOR_ROW, ['name', 'index', 'epoch']),
});
