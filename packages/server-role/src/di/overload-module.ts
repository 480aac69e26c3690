import { HEALTHY } from '@steppe/agent-core';
import { HealthCheck, Reloadable } from '@steppe/agent-core/di';
import { AgentConfig } from '@steppe/config/di';
import { WorkGate } from '@steppe/http/internal';
import { Clock, Metrics, namedLogger, provide } from '@steppe/runtime/di';
import { reservedName } from '@steppe/values/internal';
import { ContainerModule } from 'inversify';

const limitsOf = ({ limits }: AgentConfig): WorkGate['limits'] => ({
  concurrent: limits.httpMaxActiveRequests,
  queued: limits.httpMaxQueuedRequests,
  maxWaitMs: limits.httpMaxQueueTimeMs,
});

/** Admits requests by the capacity of the server, and warns while it refuses some. */
export const overloadModule = new ContainerModule(({ bind }) => {
  provide(
    bind(WorkGate),
    { config: AgentConfig, clock: Clock, metrics: Metrics, logger: namedLogger('http') },
    ({ config, ...deps }) => new WorkGate(limitsOf(config), deps),
  );
  provide(bind(Reloadable), { gate: WorkGate }, ({ gate }) => ({
    name: 'request limits',
    reload: async (config) => {
      gate.limits = limitsOf(config);
    },
  }));
  provide(bind(HealthCheck), { gate: WorkGate }, ({ gate }) => ({
    name: reservedName('overload'),
    role: 'server' as const,
    // Before warnings that last for weeks, which would hide it.
    order: -1,
    check: () => {
      const { message } = gate.refusals;
      // A load balancer that dropped the server would send the flood to the others.
      return message === undefined ? HEALTHY : { ok: true, message, code: 'OVERLOADED' };
    },
  }));
});
