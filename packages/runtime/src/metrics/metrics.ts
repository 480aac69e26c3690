/** Dimensions of a metric. Keep their cardinality low. */
export type MetricLabels = Readonly<Record<string, string>>;

/**
 * Records metrics. Names are separated by dots (`http.request_seconds`) and end with their base unit. Each package
 * lists its metrics in `metrics.ts`.
 */
export interface Metrics {
  /** Adds to a counter. */
  incrCounter(name: string, value?: number, labels?: MetricLabels): void;
  /** Sets the current value of a gauge. */
  setGauge(name: string, value: number, labels?: MetricLabels): void;
  /** Adds a value to a distribution. */
  addSample(name: string, value: number, labels?: MetricLabels): void;
}

/** Distribution of the values of one counter or sample within an interval. */
export interface AggregateReading {
  readonly name: string;
  readonly labels: MetricLabels;
  readonly count: number;
  /** Sum divided by the length of the interval in seconds. */
  readonly rate: number;
  readonly sum: number;
  readonly min: number;
  readonly max: number;
  readonly mean: number;
  readonly stddev: number;
}

export interface GaugeReading {
  readonly name: string;
  readonly labels: MetricLabels;
  readonly value: number;
}

/** All counters and samples of one interval, and the latest value of each gauge. */
export interface MetricsReading {
  /** Start of the interval in Unix milliseconds. */
  readonly startMs: number;
  readonly gauges: readonly GaugeReading[];
  readonly counters: readonly AggregateReading[];
  readonly samples: readonly AggregateReading[];
}

/** Total of a counter or sample since the start of the process. */
export interface CumulativeReading {
  readonly name: string;
  readonly labels: MetricLabels;
  readonly count: number;
  readonly sum: number;
  /** For samples: recent values by quantile (`0.5`, `0.9`, `0.99`), `NaN` without any. */
  readonly quantiles?: Readonly<Record<string, number>>;
}

/** All totals since the start of the process, for scrapers that calculate rates themselves. */
export interface CumulativeMetrics {
  readonly gauges: readonly GaugeReading[];
  readonly counters: readonly CumulativeReading[];
  readonly samples: readonly CumulativeReading[];
}

export interface MetricsReader {
  /** Returns the latest complete interval, or the current one if there is none. */
  latest(): MetricsReading;
  cumulative(): CumulativeMetrics;
}

/** Discards all metrics. The default of every package when it is used on its own. */
export const noMetrics: Metrics = Object.freeze({
  incrCounter: () => undefined,
  setGauge: () => undefined,
  addSample: () => undefined,
});
