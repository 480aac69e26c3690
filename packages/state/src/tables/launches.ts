import type { JobKey } from '@steppe/domain';
import { decimal, text, wireSchema } from '@steppe/domain';
import { checkedJsonCodec, fieldsOf } from '../table/stored-fields.js';
import type { RowIndexes } from '../table/table.js';
import { defineTable } from '../table/table.js';
import { jobKey } from './jobs.js';

const KEY = fieldsOf(text, 'namespace', 'id');

/** The last launch of a periodic job. Another leader continues from there. */
export interface PeriodicLaunchRow extends JobKey, RowIndexes {
  /** Unix milliseconds; initially the job's registration time. */
  readonly launchMs: number;
}

/** By {@link jobKey}. */
export const PERIODIC_LAUNCHES = defineTable<PeriodicLaunchRow>({
  name: 'periodic_launches',
  isBuiltIn: true,
  key: jobKey,
  codec: checkedJsonCodec(wireSchema({ ...KEY, launchMs: decimal('') }), ['launchMs']),
});

/** How many jobs were launched from a periodic or parameterized one, by status. */
export interface JobChildrenRow extends JobKey, RowIndexes {
  readonly pending: number;
  readonly running: number;
  /** Includes those that were deleted since. */
  readonly dead: number;
}

/** By {@link jobKey} of the parent. */
export const JOB_CHILDREN = defineTable<JobChildrenRow>({
  name: 'job_children',
  isBuiltIn: true,
  key: jobKey,
  codec: checkedJsonCodec(wireSchema({ ...KEY, ...fieldsOf(decimal, 'pending', 'running', 'dead') }), []),
});
