import { fields, list, type Infer } from '@steppe/domain/schema/internal';
import { reservedName } from '@steppe/values/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineTable, type RowIndexes } from '../table/table.js';
import { JOB_KEY, jobKey } from './jobs.js';

const CRASH = fields({
  /** When the servers have learned of it. No two crashes of a job have the same time. */
  atMs: v.number(),
  allocId: v.string(),
  group: v.string(),
  task: v.string(),
  kind: v.string(),
  /** The cause, which may quote output. */
  reason: v.string(),
  /** The cause without quoted output. */
  summary: v.string(),
});

const CRASH_RECORD = fields({
  ...JOB_KEY,
  /** The number of crashes since `sinceMs`, which is the time of the first one after a long pause. */
  count: v.number(),
  sinceMs: v.number(),
  /** The newest first. */
  recent: list(CRASH),
});
export interface CrashRecord extends Infer<typeof CRASH_RECORD> {}

/** The crashes of a job, by its {@link jobKey}. They outlast the events of its tasks, and its allocations. */
export const CRASHES = defineTable<CrashRecord & RowIndexes>({
  name: reservedName('crashes'),
  isBuiltIn: true,
  key: jobKey,
  codec: checkedJsonCodec(CRASH_RECORD, ['namespace', 'id']),
  indexes: {},
});
