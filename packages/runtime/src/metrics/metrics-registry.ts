import type { Clock } from '../clock/clock.js';
import { Aggregate, quantiles } from './aggregate.js';
import type {
  AggregateReading,
  CumulativeMetrics,
  CumulativeReading,
  GaugeReading,
  MetricLabels,
  Metrics,
  MetricsReader,
  MetricsReading,
} from './metrics.js';
import { TransientSeries } from './transient-series.js';

export interface MetricsRegistryOptions {
  /** Prefix of every metric name. Default: none. */
  readonly prefix?: string;
  /** Added to gauge names after `prefix`. Default: none. */
  readonly gaugePrefix?: string;
  /** Labels of every metric, such as the name of the host. Default: none. */
  readonly labels?: MetricLabels;
  /** Length of an interval in milliseconds. Default: 10,000. */
  readonly intervalMs?: number;
  /** Number of intervals to keep, including the current one. Default: 6. */
  readonly retainedIntervals?: number;
  /**
   * Maximum number of series of each kind, so that hostile labels cannot exhaust the memory. At the limit, a new series
   * evicts those without a value in the retained intervals, or is dropped. Gauges are not evicted. Default: 10,000.
   */
  readonly maxSeries?: number;
  /**
   * Labels that name things that come and go, such as jobs. A series with one of them is removed after a minute without
   * a value, and such series take at most half of `maxSeries`. Default: none.
   */
  readonly transientLabels?: readonly string[];
  /** Whether to keep a metric, given its name with `prefix` but without `gaugePrefix`. Default: all. */
  readonly keeps?: (name: string) => boolean;
}

interface Series {
  readonly name: string;
  readonly labels: MetricLabels;
}

/** A series since the start of the process. */
type Total = Series & { count: number; sum: number };

/** A series within an interval. */
interface Recent extends Series {
  readonly aggregate: Aggregate;
  readonly total: Total;
}

interface Interval {
  readonly index: number;
  readonly counters: Map<string, Recent>;
  readonly samples: Map<string, Recent>;
}

const NO_LABELS: MetricLabels = Object.freeze({});
const TRANSIENT_MS = 60_000;

/** The latest key of each frozen set of labels. Composing and hashing a key costs more than the rest of a sample. */
const KEYS = new WeakMap<MetricLabels, { readonly name: string; readonly key: string }>();

function seriesKey(name: string, labels: MetricLabels): string {
  if (labels === NO_LABELS) return name;
  const known = KEYS.get(labels);
  if (known?.name === name) return known.key;
  const key = composeKey(name, labels);
  if (Object.isFrozen(labels)) KEYS.set(labels, { name, key });
  return key;
}

function composeKey(name: string, labels: MetricLabels): string {
  const keys = Object.keys(labels);
  const [first = ''] = keys;
  if (keys.length === 1) return `${name};${first}=${labels[first]}`;
  const pairs = keys.sort().map((key) => `${key}=${labels[key]}`);
  return `${name};${pairs.join(';')}`;
}

/**
 * Stores metrics in memory, with the same structure as the in-memory sink of go-metrics: the most recent intervals, and
 * totals since the start.
 */
export class MetricsRegistry implements Metrics, MetricsReader {
  readonly #options: Required<MetricsRegistryOptions>;
  readonly #clock: Clock;
  readonly #transient: TransientSeries;
  #intervals: Interval[] = [];
  readonly #gauges = new Map<string, Series & { value: number }>();
  readonly #counters = new Map<string, Total>();
  readonly #samples = new Map<string, Total>();
  /** Cache of full names by short name; `undefined` for metrics that are filtered out. */
  readonly #names = new Map<string, string | undefined>();
  readonly #sampleListeners = new Set<(sample: GaugeReading) => void>();
  /** Interval in which idle series were last removed. */
  #tidiedIn = -1;

  constructor(options: MetricsRegistryOptions, { clock }: { readonly clock: Clock }) {
    this.#options = {
      prefix: '',
      gaugePrefix: '',
      labels: NO_LABELS,
      intervalMs: 10_000,
      retainedIntervals: 6,
      maxSeries: 10_000,
      transientLabels: [],
      keeps: () => true,
      ...options,
    };
    this.#clock = clock;
    const { transientLabels, intervalMs, maxSeries } = this.#options;
    this.#transient = new TransientSeries({
      labels: transientLabels,
      idleIntervals: Math.ceil(TRANSIENT_MS / intervalMs),
      maxSeries: Math.ceil(maxSeries / 2),
    });
  }

  incrCounter(name: string, value = 1, labels: MetricLabels = NO_LABELS): void {
    const full = this.#keptName(name);
    if (full !== undefined) this.#aggregate('counters', this.#counters, full, value, labels);
  }

  addSample(name: string, value: number, labels: MetricLabels = NO_LABELS): void {
    const full = this.#keptName(name);
    if (full === undefined) return;
    this.#aggregate('samples', this.#samples, full, value, labels);
    for (const listener of this.#sampleListeners) listener({ name: full, value, labels: this.#allLabels(labels) });
  }

  /** Reports each sample, whose distribution the readings only summarize. @returns a function that removes the listener */
  onDidAddSample(listener: (sample: GaugeReading) => void): () => void {
    this.#sampleListeners.add(listener);
    return () => void this.#sampleListeners.delete(listener);
  }

  setGauge(name: string, value: number, labels: MetricLabels = NO_LABELS): void {
    if (this.#keptName(name) === undefined) return;
    const full = this.#fullName(this.#options.gaugePrefix === '' ? name : `${this.#options.gaugePrefix}.${name}`);
    const key = seriesKey(full, labels);
    const { index } = this.#ensureInterval();
    if (this.#gauges.size >= this.#options.maxSeries && !this.#gauges.has(key)) return;
    if (this.#transient.admit(this.#gauges, key, labels, index)) this.#gauges.set(key, { name: full, labels, value });
  }

  latest(): MetricsReading {
    const running = this.#ensureInterval();
    const interval = this.#intervals.at(-2) ?? running;
    return {
      startMs: interval.index * this.#options.intervalMs,
      gauges: this.#gaugeReadings(),
      counters: [...interval.counters.values()].map((series) => this.#read(series)),
      samples: [...interval.samples.values()].map((series) => this.#read(series)),
    };
  }

  cumulative(): CumulativeMetrics {
    const { index } = this.#ensureInterval();
    const recent = this.#intervals.filter((interval) => interval.index >= index - 1);
    return {
      gauges: this.#gaugeReadings(),
      counters: [...this.#counters.values()].map((series) => this.#labeled(series)),
      samples: [...this.#samples].map(([key, series]) => this.#withQuantiles(key, series, recent)),
    };
  }

  /** Quantiles need sorting, so they are calculated on first use: a reader of many series can yield in between. */
  #withQuantiles(key: string, { name, labels, count, sum }: Total, recent: readonly Interval[]): CumulativeReading {
    let known: CumulativeReading['quantiles'];
    return {
      name,
      labels: this.#allLabels(labels),
      count,
      sum,
      get quantiles() {
        return (known ??= quantiles(recent.flatMap(({ samples }) => samples.get(key)?.aggregate ?? [])));
      },
    };
  }

  #gaugeReadings(): readonly GaugeReading[] {
    return [...this.#gauges.values()].map((series) => this.#labeled(series));
  }

  #labeled<T extends Series>(series: T): T {
    return { ...series, labels: this.#allLabels(series.labels) };
  }

  #allLabels(own: MetricLabels): MetricLabels {
    return Object.assign({}, this.#options.labels, own);
  }

  #aggregate(
    kind: 'counters' | 'samples',
    totals: Map<string, Total>,
    name: string,
    value: number,
    labels: MetricLabels,
  ): void {
    const key = seriesKey(name, labels);
    const current = this.#ensureInterval();
    const interval = current[kind];
    let series = interval.get(key);
    if (series === undefined) {
      if (!this.#hasRoom(kind, totals, key) || !this.#transient.admit(totals, key, labels, current.index)) return;
      const total = totals.get(key) ?? { name, labels, count: 0, sum: 0 };
      totals.set(key, total);
      series = { name, labels, total, aggregate: new Aggregate({ hasQuantiles: kind === 'samples' }) };
      interval.set(key, series);
    }
    series.total.count += 1;
    series.total.sum += value;
    series.aggregate.add(value);
  }

  #read({ name, labels, aggregate }: Recent): AggregateReading {
    const { count, sum, min, max, stddev } = aggregate;
    return {
      name,
      labels: this.#allLabels(labels),
      count,
      sum,
      min,
      max,
      stddev,
      mean: sum / count,
      rate: sum / (this.#options.intervalMs / 1_000),
    };
  }

  #ensureInterval(): Interval {
    const index = Math.floor(this.#clock.now() / this.#options.intervalMs);
    const newest = this.#intervals.at(-1);
    if (newest !== undefined && newest.index >= index) return newest;
    const interval: Interval = { index, counters: new Map(), samples: new Map() };
    this.#intervals = [...this.#intervals, interval].slice(-Math.max(2, this.#options.retainedIntervals));
    this.#transient.expire(index);
    return interval;
  }

  /** The full name of a metric; `undefined` if it is filtered out. */
  #keptName(name: string): string | undefined {
    const known = this.#names.get(name);
    if (known !== undefined || this.#names.has(name)) return known;
    const full = this.#fullName(name);
    const kept = this.#options.keeps(full) ? full : undefined;
    if (this.#names.size < this.#options.maxSeries) this.#names.set(name, kept);
    return kept;
  }

  #fullName(name: string): string {
    return this.#options.prefix === '' ? name : `${this.#options.prefix}.${name}`;
  }

  #hasRoom(kind: 'counters' | 'samples', totals: Map<string, unknown>, key: string): boolean {
    const { maxSeries } = this.#options;
    if (totals.size < maxSeries || totals.has(key)) return true;
    const { index } = this.#ensureInterval();
    if (this.#tidiedIn === index) return false;
    this.#tidiedIn = index;
    for (const old of totals.keys()) if (!this.#intervals.some((each) => each[kind].has(old))) totals.delete(old);
    return totals.size < maxSeries;
  }
}
