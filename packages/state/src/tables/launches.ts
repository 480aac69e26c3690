import { fields, type Infer } from '@steppe/domain/schema/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineTable, type RowIndexes } from '../table/table.js';
import { JOB_KEY, jobKey } from './jobs.js';

const PERIODIC_LAUNCH_ROW = fields({
  ...JOB_KEY,
  /** Unix milliseconds; initially the job's registration time. */
  launchMs: v.number(),
  /** Since when the schedule has been followed without a gap. Earlier releases wrote none. */
  sinceMs: v.exactOptional(v.number()),
  /** The other periods in which it was followed, to which the clock may return. */
  served: v.exactOptional(v.array(fields({ sinceMs: v.number(), launchMs: v.number() }))),
});
/** The last launch of a periodic job. Another leader continues from there. */
export interface PeriodicLaunchRow extends Infer<typeof PERIODIC_LAUNCH_ROW>, RowIndexes {}

/** By {@link jobKey}. */
export const PERIODIC_LAUNCHES = defineTable<PeriodicLaunchRow>({
  name: 'periodic_launches',
  isBuiltIn: true,
  key: jobKey,
  codec: checkedJsonCodec(PERIODIC_LAUNCH_ROW, ['launchMs']),
});

const JOB_CHILDREN_ROW = fields({
  ...JOB_KEY,
  pending: v.number(),
  running: v.number(),
  /** Includes those that were deleted since. */
  dead: v.number(),
});
/** How many jobs were launched from a periodic or parameterized one, by status. */
export interface JobChildrenRow extends Infer<typeof JOB_CHILDREN_ROW>, RowIndexes {}

/** By {@link jobKey} of the parent. */
export const JOB_CHILDREN = defineTable<JobChildrenRow>({
  name: 'job_children',
  isBuiltIn: true,
  key: jobKey,
  codec: checkedJsonCodec(JOB_CHILDREN_ROW, []),
  // Otherwise, each dispatch of a job would need a commit of its own.
  mergesWrites: true,
});
