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

/** Admits requests according to the server's capacity, and warns while requests are refused. */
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
    // This check comes first, because a warning that lasts for weeks would otherwise hide it.
    order: -1,
    check: () => {
      const { message } = gate.refusals;
      // The server stays healthy, because a load balancer that dropped it would send the flood to the other servers.
      return message === undefined ? HEALTHY : { ok: true, message, code: 'OVERLOADED' };
    },
  }));
});
