import { flag, integer, optional, wireSchema, type WireOf } from '../wire/wire-schema.js';
import { named } from '../wire/written-form.js';

/** Limits for a task's log files. */
export const LOG_CONFIG_WIRE = wireSchema('LogConfig', {
  maxFiles: integer('MaxFiles', 10),
  maxFileSizeMb: named('max_file_size', integer('MaxFileSizeMB', 10)),
  disabled: flag('Disabled'),
  /** Deprecated; has no effect. */
  enabled: optional(flag('Enabled')),
});
export type TaskLogConfig = Omit<WireOf<typeof LOG_CONFIG_WIRE>, 'enabled'>;
