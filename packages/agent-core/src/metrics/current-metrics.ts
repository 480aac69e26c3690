import { errorMessage } from '@steppe/domain';
import type { Logger, MetricsReader, MetricSource, MetricsRegistry } from '@steppe/runtime';

export interface CurrentMetricsDeps {
  readonly sources: readonly MetricSource[];
  /** Creates a registry that names, labels and filters metrics like the agent's own. */
  readonly createRegistry: () => MetricsRegistry;
  readonly logger: Logger;
}

/** Collects the metrics of all {@link MetricSource}s. */
export class CurrentMetrics {
  readonly #deps: CurrentMetricsDeps;

  constructor(deps: CurrentMetricsDeps) {
    this.#deps = deps;
  }

  /** Never rejects: if a source fails, its remaining metrics are missing. */
  async collect(): Promise<MetricsReader> {
    const { sources, createRegistry, logger } = this.#deps;
    const registry = createRegistry();
    const collect = async (source: MetricSource): Promise<void> => {
      try {
        await source.collect(registry);
      } catch (error) {
        logger.warn('failed to collect metrics', { source: source.name, error: errorMessage(error) });
      }
    };
    await Promise.all(sources.map(collect));
    return registry;
  }
}
