import { AgentConfig } from '@steppe/config/di';
import { Clock, MetricSource, namedLogger, provide, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { TlsMonitor } from '../tls/tls-monitor.js';
import { HealthCheck, Reloadable, StatsSection } from './tokens.js';

/** The check of the TLS files, and the expiry of their certificates. */
export const tlsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(TlsMonitor),
    { config: AgentConfig, clock: Clock, logger: namedLogger('agent') },
    ({ config, ...deps }) => new TlsMonitor(config, deps),
  );
  bind(Startable).toService(TlsMonitor);
  bind(Reloadable).toService(TlsMonitor);
  bind(MetricSource).toService(TlsMonitor);
  provide(bind(StatsSection), { monitor: TlsMonitor }, ({ monitor }) => ({ name: 'tls', read: () => monitor.stats() }));
  for (const role of ['server', 'client'] as const) {
    provide(bind(HealthCheck), { monitor: TlsMonitor }, ({ monitor }) => ({
      name: `${role}-certificates`,
      role,
      check: () => monitor.health,
    }));
  }
});
