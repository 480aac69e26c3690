/**
 * Ports for time, random numbers, logging, metrics and lifecycle, which all services receive from outside.
 * @packageDocumentation
 */
export { sleep } from './clock/clock.js';
export type { Clock, Timer } from './clock/clock.js';
export { SystemClock } from './clock/system-clock.js';
export { TimeSlicer } from './clock/time-slicer.js';

export { Backoff } from './waiting/backoff.js';
export type { BackoffOptions } from './waiting/backoff.js';
export { Deferred } from './waiting/deferred.js';
export { Gate } from './waiting/gate.js';

export { SystemRandom } from './random/random.js';
export type { Random } from './random/random.js';

export type { Faults } from './logger/faults.js';
export { LOG_LEVELS, parseLogLevel, silentLogger } from './logger/logger.js';
export type { LogFields, Logger, LogLevel, RecordLevel } from './logger/logger.js';

export type { MetricPoint, MetricSink } from './metrics/metric-sink.js';
export type { MetricSource } from './metrics/metric-source.js';
export { measure } from './metrics/measure.js';
export { noMetrics } from './metrics/metrics.js';
export type {
  AggregateReading,
  CumulativeMetrics,
  CumulativeReading,
  GaugeReading,
  MetricLabels,
  Metrics,
  MetricsReader,
  MetricsReading,
} from './metrics/metrics.js';
export { MetricsRegistry } from './metrics/metrics-registry.js';
export type { MetricsRegistryOptions } from './metrics/metrics-registry.js';

export { PHASES } from './lifecycle/startable.js';
export type { Phase, Startable } from './lifecycle/startable.js';
export { Lifecycle } from './lifecycle/lifecycle.js';
export type { LifecycleDeps, LifecycleOptions } from './lifecycle/lifecycle.js';

export { programFile } from './program/program-file.js';
export type { ProgramLocation } from './program/program-file.js';
export type { ProcessId } from './program/process-id.js';

export { collectByKey, inOrder } from './contribution/collect.js';
export type { Contribution } from './contribution/collect.js';
