import { IsolationProbe } from '@steppe/client/internal';
import { AgentConfig } from '@steppe/config/di';
import { Clock, many, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { AgentIdentity, HealthCheck } from '../../di/tokens.js';
import { HealthMonitor } from '../../health/health-monitor.js';
import { Diagnostics } from './diagnostics.js';
import { HEALTH_API } from './contract.js';
import { HealthHandlers } from './handlers.js';

export const healthModule = new ContainerModule(({ bind }) => {
  provide(
    bind(HEALTH_API.handlers),
    {
      identity: AgentIdentity,
      monitor: HealthMonitor,
      config: AgentConfig,
      checks: many(HealthCheck),
      probes: many(IsolationProbe),
      clock: Clock,
    },
    ({ identity: { region }, monitor, ...deps }) =>
      new HealthHandlers({ region, monitor, diagnostics: new Diagnostics(deps) }),
  );
});
