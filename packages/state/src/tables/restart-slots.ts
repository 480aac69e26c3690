import { decimal, text, wireSchema } from '@steppe/domain';
import { checkedJsonCodec, fieldsOf } from '../table/stored-fields.js';
import { defineTable } from '../table/table.js';

/** Held by an allocation from its rolling restart until it is healthy again. */
export interface RestartSlot {
  readonly allocId: string;
  /** Identifies namespace, job and group. */
  readonly group: string;
  /** When the slot is freed at the latest, Unix milliseconds. */
  readonly deadlineAtMs: number;
  readonly createIndex: number;
  readonly modifyIndex: number;
}

/** By the ID of the allocation. */
export const RESTART_SLOTS = defineTable<RestartSlot>({
  name: 'restart_slots',
  isBuiltIn: true,
  key: ({ allocId }) => allocId,
  codec: checkedJsonCodec(wireSchema({ ...fieldsOf(text, 'allocId', 'group'), ...fieldsOf(decimal, 'deadlineAtMs') }), [
    'allocId',
    'group',
    'deadlineAtMs',
  ]),
  indexes: { group: { values: ({ group }) => group } },
});
