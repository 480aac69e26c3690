import { duration, nullableBool } from './field.js';

/** Keys of `client { rolling_restart { … } }`. */
export const ROLLING_RESTART_SETTINGS = {
  enabled: nullableBool(true),
  unreachable_timeout: duration('1m', { min: 1_000 }),
};
