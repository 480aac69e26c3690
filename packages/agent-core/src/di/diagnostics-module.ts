import { Clock, MetricSource, namedLogger, provide } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { AgentClock } from '../clock/agent-clock.js';
import { HEALTHY } from '../health/health-check.js';
import { memberName } from '../identity/agent-identity.js';
import { AgentIdentity, HealthCheck } from './tokens.js';

/** The offset of the agent's clock, as a metric and in its health. */
export const diagnosticsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(AgentClock),
    { identity: AgentIdentity, clock: Clock, logger: namedLogger('agent') },
    ({ identity, ...deps }) =>
      new AgentClock(identity.roles.server ? `server ${memberName(identity)}` : `node ${identity.nodeName}`, deps),
  );
  bind(MetricSource).toService(AgentClock);
  for (const role of ['server', 'client'] as const) {
    provide(bind(HealthCheck), { clock: AgentClock }, ({ clock }) => ({
      name: `${role}-clock`,
      role,
      check: () => (clock.warning === undefined ? HEALTHY : { ok: true, message: clock.warning }),
    }));
  }
});
