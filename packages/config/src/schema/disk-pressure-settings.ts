import { bool, int, nullableBool } from './field.js';

/** Keys of `client { disk_pressure { … } }`. */
export const DISK_PRESSURE_SETTINGS = {
  enabled: nullableBool(true),
  // Pressure ends at one and a half times the threshold, which must be possible.
  min_free_percent: int(5, { isFractional: true, max: 50, zeroCounts: true }),
  min_free_mb: int(1_024, { zeroCounts: true }),
  min_free_inodes: int(100_000, { zeroCounts: true }),
  fail_oversized: bool(),
};
