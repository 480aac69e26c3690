/** Every metric that a work pool emits. */
export const WORK_POOL_METRICS = {
  /** Gauge: unfinished items. */
  pending: 'work_pool.pending',
  /** Sample: duration of an attempt in milliseconds; label `outcome`. */
  attempt: 'work_pool.attempt_ms',
} as const;
