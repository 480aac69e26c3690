import {
  Clock,
  DefaultMetrics,
  many,
  Metrics,
  MetricSink,
  MetricSource,
  MetricsReader,
  namedLogger,
  provide,
  Startable,
} from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { AgentConfig } from '@steppe/config/di';
import { MetricsRegistry } from '@steppe/runtime';
import { ClosedPorts } from '../closed-ports/closed-ports.js';
import { MetricsCache } from '../metrics/metrics-cache.js';
import { MetricsCollector } from '../metrics/metrics-collector.js';
import { MetricsPusher } from '../metrics/metrics-pusher.js';
import { registryOptions } from '../metrics/registry-options.js';
import { RuntimeGauges } from '../metrics/runtime-gauges.js';
import { MetricsRoutes } from '../routes/metrics-routes.js';
import { AgentHost, HttpRouteContribution } from './tokens.js';

/** The metrics registry, the route that reads it, and the push to sinks. */
export const metricsModule = new ContainerModule(({ bind, rebind }) => {
  provide(
    rebind(DefaultMetrics),
    { clock: Clock, config: AgentConfig, host: AgentHost },
    ({ clock, config, host }) => new MetricsRegistry(registryOptions(config, host), { clock }),
  );
  provide(
    bind(MetricsCollector),
    {
      config: AgentConfig,
      host: AgentHost,
      reader: MetricsReader,
      sources: many(MetricSource),
      clock: Clock,
      logger: namedLogger('agent'),
    },
    ({ config, host, ...deps }) => new MetricsCollector(registryOptions(config, host), deps),
  );
  provide(
    bind(MetricsCache),
    { config: AgentConfig, collector: MetricsCollector, clock: Clock },
    ({ config, ...deps }) => new MetricsCache({ intervalMs: config.telemetry.collectionIntervalMs }, deps),
  );
  bind(Startable).toService(MetricsCache);
  provide(
    bind(Startable),
    {
      config: AgentConfig,
      sinks: many(MetricSink),
      registry: DefaultMetrics,
      collector: MetricsCollector,
      clock: Clock,
      logger: namedLogger('agent'),
    },
    ({ config, ...deps }) => new MetricsPusher({ intervalMs: config.telemetry.collectionIntervalMs }, deps),
  );
  provide(
    bind(RuntimeGauges),
    { config: AgentConfig, clock: Clock, metrics: Metrics },
    ({ config, ...deps }) => new RuntimeGauges({ intervalMs: config.telemetry.collectionIntervalMs }, deps),
  );
  bind(Startable).toService(RuntimeGauges);
  provide(
    bind(MetricsRoutes),
    { config: AgentConfig, cache: MetricsCache, ports: ClosedPorts },
    ({ config: { telemetry }, ...deps }) =>
      new MetricsRoutes({ prometheus: telemetry.prometheusMetrics, requiresAcl: telemetry.requireAcl }, deps),
  );
  bind(HttpRouteContribution).toService(MetricsRoutes);
});
