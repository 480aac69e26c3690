import type { MetricLabels } from './metrics.js';

/** Series of one kind, by key. */
type SeriesMap = Map<string, unknown>;

export interface TransientSeriesOptions {
  /** A series with one of these labels is transient. */
  readonly labels: readonly string[];
  /** Complete intervals without a value after which a series is removed. */
  readonly idleIntervals: number;
  /** Maximum number of transient series of each kind. */
  readonly maxSeries: number;
}

/** Limits and expires the series of things that come and go, such as jobs. */
export class TransientSeries {
  readonly #options: TransientSeriesOptions;
  /** For each kind, the interval of the last value, by key. */
  readonly #lastUsed = new Map<SeriesMap, Map<string, number>>();

  constructor(options: TransientSeriesOptions) {
    this.#options = options;
  }

  /** Records that a series gets a value. @returns false if it is transient and there is no room for it */
  admit(kind: SeriesMap, key: string, labels: MetricLabels, interval: number): boolean {
    if (!this.#options.labels.some((label) => label in labels)) return true;
    const lastUsed = this.#lastUsed.get(kind) ?? new Map<string, number>();
    this.#lastUsed.set(kind, lastUsed);
    if (lastUsed.size >= this.#options.maxSeries && !lastUsed.has(key)) return false;
    lastUsed.set(key, interval);
    return true;
  }

  /** Removes the series that are idle at the start of an interval. */
  expire(interval: number): void {
    for (const [kind, lastUsed] of this.#lastUsed) {
      for (const [key, usedIn] of lastUsed) {
        if (interval - usedIn <= this.#options.idleIntervals) continue;
        lastUsed.delete(key);
        kind.delete(key);
      }
    }
  }
}
