import { HTTP_METRICS } from '@steppe/http/internal';

/** Every metric that an agent emits about itself. */
export const AGENT_METRICS = {
  ...HTTP_METRICS,
  /** Gauge: bytes of the V8 heap in use. */
  heapUsed: 'runtime.alloc_bytes',
  /** Gauges: bytes of the heap after the last major collection, in the main thread and the largest scheduler thread. */
  heapLive: 'runtime.heap_live_bytes',
  threadHeapLive: 'runtime.thread_heap_live_bytes',
  /** Gauge: limit of each of these heaps, bytes. */
  heapLimit: 'runtime.heap_limit_bytes',
  /** Gauges: open file descriptors, and their limit. */
  openFiles: 'runtime.open_fds',
  maxFiles: 'runtime.max_fds',
  /** Gauge: resident set size, bytes. */
  residentSet: 'runtime.sys_bytes',
  /** Gauge: bytes outside the heap that V8 tracks (array buffers). */
  external: 'runtime.external_bytes',
  /** Gauge: 99th percentile of the event loop's delay over the last interval, seconds. */
  loopDelay: 'runtime.event_loop_delay_p99_seconds',
  /** Gauge: active handles and requests of the process. */
  activeResources: 'runtime.num_goroutines',
  /** Sample: pause of one garbage collection, nanoseconds. */
  gcPause: 'runtime.gc_pause_ns',
  /** Gauges: all garbage collections since the start, and their pauses in nanoseconds. */
  gcRuns: 'runtime.total_gc_runs',
  gcPauseTotal: 'runtime.total_gc_pause_ns',
  /** Counter: uncaught exceptions and rejections. */
  uncaughtFailures: 'runtime.uncaught_failures',
  /** Counters: renewals of the agent's own certificate, and attempts that failed. */
  certificateRenewals: 'agent.tls.renewals',
  certificateRenewalFailures: 'agent.tls.renewal_failures',
  /** Gauge: seconds since the agent started. */
  uptime: 'uptime',
} as const;
