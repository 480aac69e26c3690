import { TASK_STATE_WIRE } from '@steppe/domain';
import { fields, plainSchema, record, type Infer } from '@steppe/domain/schema/internal';
import * as v from 'valibot';

export const TASK_RECORD = fields({
  state: plainSchema(TASK_STATE_WIRE),
  /** Lets the driver find the running task again. */
  handle: v.exactOptional(record(v.unknown())),
  /** This field is absent if an earlier release started the run; see `migrations/inherited-variables.ts`. */
  hasAllowlist: v.exactOptional(v.boolean()),
  /** Handle of the latest run whose end has been handled. */
  before: v.exactOptional(record(v.unknown())),
  /** A stop in progress, to be resumed after the agent restarts. */
  stop: v.exactOptional(fields({ isKill: v.boolean(), isFailure: v.boolean(), noShutdownDelay: v.boolean() })),
  /** Restarts in the current interval of the restart policy, and the end of the latest delay; Unix milliseconds. */
  restarts: v.exactOptional(fields({ count: v.number(), sinceMs: v.number(), delayEndMs: v.number() })),
});
/** Task state that survives a restart of the agent. */
export interface TaskRecord extends Infer<typeof TASK_RECORD> {}
