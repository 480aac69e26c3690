import {
  MetricsRegistry,
  type Clock,
  type CumulativeMetrics,
  type Logger,
  type MetricSource,
  type MetricsReader,
  type MetricsReading,
  type MetricsRegistryOptions,
} from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { GaugeSet, type GaugeFamily } from './gauge-set.js';

/** All metrics of an agent at one time. */
export interface MetricsCollection {
  /** By name. */
  readonly gauges: ReadonlyMap<string, GaugeFamily>;
  readonly latest: Omit<MetricsReading, 'gauges'>;
  readonly cumulative: Omit<CumulativeMetrics, 'gauges'>;
}

export interface MetricsCollectorDeps {
  /** The agent's registry. */
  readonly reader: MetricsReader;
  readonly sources: readonly MetricSource[];
  readonly clock: Clock;
  readonly logger: Logger;
}

/** All readers wait for the same collection, so a source that hangs must not hold it for ever. */
const SOURCE_TIMEOUT_MS = 30_000;

/** Collects the metrics of the registry and of all {@link MetricSource}s. */
export class MetricsCollector {
  readonly #options: MetricsRegistryOptions;
  readonly #deps: MetricsCollectorDeps;

  /** @param options - the options of the agent's registry, so that sources are named, labeled and filtered alike */
  constructor(options: MetricsRegistryOptions, deps: MetricsCollectorDeps) {
    // Sources only report what exists in the region and on this node, so their cardinality is already bounded.
    this.#options = { ...options, maxSeries: Number.POSITIVE_INFINITY, transientLabels: [] };
    this.#deps = deps;
  }

  /** If a source fails or times out, its remaining metrics are missing. Aborting stops the wait for the sources. */
  async collect({ signal }: { readonly signal: AbortSignal }): Promise<MetricsCollection> {
    const { reader, sources, clock, logger } = this.#deps;
    const gauges = new GaugeSet(this.#options);
    const counters = new MetricsRegistry(this.#options, { clock });
    const collected = sources.map(async (source) => {
      // A source that has timed out must not change a collection while it is encoded.
      let isOpen = true;
      const target: Parameters<MetricSource['collect']>[0] = {
        setGauge: (name, value, labels) => {
          if (isOpen) gauges.set(name, value, labels);
        },
        incrCounter: (name, value, labels) => {
          if (isOpen) counters.incrCounter(name, value, labels);
        },
      };
      try {
        await raceDeadline({ clock, timeoutMs: SOURCE_TIMEOUT_MS, signals: [signal] }, () => source.collect(target));
      } catch (error) {
        if (signal.aborted) return;
        logger.warn('failed to collect metrics', { source: source.name, error: errorMessage(error) });
      } finally {
        isOpen = false;
      }
    });
    await Promise.all(collected);
    const [latest, cumulative] = [reader.latest(), reader.cumulative()];
    for (const gauge of latest.gauges) gauges.add(gauge);
    return {
      gauges: gauges.families,
      latest: { ...latest, counters: [...latest.counters, ...counters.latest().counters] },
      cumulative: { ...cumulative, counters: [...cumulative.counters, ...counters.cumulative().counters] },
    };
  }
}
