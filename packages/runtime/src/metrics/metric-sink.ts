import type { MetricLabels } from './metrics.js';

/** One value of a metric, with its full name and all labels. */
export interface MetricPoint {
  /** The value of a counter is its increase since the last push. */
  readonly kind: 'counter' | 'gauge' | 'sample';
  readonly name: string;
  readonly value: number;
  readonly labels: MetricLabels;
}

/** Contribution point: a destination to which the agent pushes its metrics in every collection interval. */
export interface MetricSink {
  /** For log messages. */
  readonly name: string;
  /**
   * Receives one batch at a time. If it fails, or takes more than five seconds, the sink misses the rest of this interval.
   * @param options.signal - aborts at that timeout
   */
  write(points: readonly MetricPoint[], options: { readonly signal: AbortSignal }): void | Promise<void>;
  /** Called after the last batch, when the agent stops. */
  close?(): void;
}
