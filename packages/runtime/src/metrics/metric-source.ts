import type { Metrics } from './metrics.js';

/**
 * Contribution point: metrics that are only measured when they are read, because there are many of them, or because
 * measuring is expensive. All readers in a collection interval share one measurement. Series that a source no longer
 * sets disappear.
 */
export interface MetricSource {
  /** For log messages. */
  readonly name: string;
  /** Sets gauges to their current values, and increments each counter by its total. */
  collect(metrics: Omit<Metrics, 'addSample'>): void | Promise<void>;
}
