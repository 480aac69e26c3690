/** Metrics of task log sinks. The counters have the label `sink`. */
export const TASK_LOG_METRICS = {
  /** Counter: lines. */
  delivered: 'task_logs.delivered',
  failures: 'task_logs.failures',
  /** Counter, also with the label `reason`. */
  lostBytes: 'task_logs.lost_bytes',
  /** Gauge: log files of removed allocations that wait for a sink. */
  retainedBytes: 'task_logs.retained_bytes',
} as const;
