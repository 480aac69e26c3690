import {
  Clock,
  DefaultMetrics,
  many,
  Metrics,
  MetricSource,
  MetricsReader,
  namedLogger,
  provide,
  Startable,
} from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { AgentConfig } from '@steppe/config/di';
import { MetricsRegistry } from '@steppe/runtime';
import { CurrentMetrics } from '../metrics/current-metrics.js';
import { registryOptions } from '../metrics/registry-options.js';
import { RuntimeGauges } from '../metrics/runtime-gauges.js';
import { MetricsRoutes } from '../routes/metrics-routes.js';
import { AgentHost, HttpRouteContribution } from './tokens.js';

/** The metrics registry, and the route that reads it. */
export const metricsModule = new ContainerModule(({ bind, rebind }) => {
  provide(
    rebind(DefaultMetrics),
    { clock: Clock, config: AgentConfig, host: AgentHost },
    ({ clock, config, host }) => new MetricsRegistry(registryOptions(config, host), { clock }),
  );
  provide(
    bind(CurrentMetrics),
    { sources: many(MetricSource), clock: Clock, config: AgentConfig, host: AgentHost, logger: namedLogger('agent') },
    ({ sources, clock, config, host, logger }) => {
      // The sources only report what exists in the region and on this node, so their cardinality is already bounded.
      const options = { ...registryOptions(config, host), maxSeries: Number.POSITIVE_INFINITY };
      return new CurrentMetrics({
        sources,
        createRegistry: () => new MetricsRegistry(options, { clock }),
        logger,
      });
    },
  );
  provide(
    bind(RuntimeGauges),
    { config: AgentConfig, clock: Clock, metrics: Metrics },
    ({ config, ...deps }) => new RuntimeGauges({ intervalMs: config.telemetry.collectionIntervalMs }, deps),
  );
  bind(Startable).toService(RuntimeGauges);
  provide(
    bind(MetricsRoutes),
    { config: AgentConfig, reader: MetricsReader, runtime: RuntimeGauges, current: CurrentMetrics },
    ({ config, reader, runtime, current }) =>
      new MetricsRoutes(
        { prometheus: config.telemetry.prometheusMetrics },
        { reader, collect: runtime.collect, current },
      ),
  );
  bind(HttpRouteContribution).toService(MetricsRoutes);
});
