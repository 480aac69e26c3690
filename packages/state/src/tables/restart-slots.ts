import { fields, type Infer } from '@steppe/domain/schema/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineTable, type RowIndexes } from '../table/table.js';

const RESTART_SLOT_ROW = fields({
  allocId: v.string(),
  /** Identifies namespace, job and group. */
  group: v.string(),
  /** The time from which the allocation counts as unhealthy, in Unix milliseconds. */
  deadlineAtMs: v.number(),
});
/** Held by an allocation from its rolling restart until it is healthy again. */
export interface RestartSlot extends Infer<typeof RESTART_SLOT_ROW>, RowIndexes {}

/** By the ID of the allocation. */
export const RESTART_SLOTS = defineTable<RestartSlot>({
  name: 'restart_slots',
  isBuiltIn: true,
  key: ({ allocId }) => allocId,
  codec: checkedJsonCodec(RESTART_SLOT_ROW, ['allocId', 'group', 'deadlineAtMs']),
  indexes: { group: { values: ({ group }) => group } },
});
