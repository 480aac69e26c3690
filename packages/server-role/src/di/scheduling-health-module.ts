import { HEALTHY } from '@steppe/agent-core';
import { AgentAddresses, HealthCheck } from '@steppe/agent-core/di';
import { defineRpcMethod, rpcEndpoint } from '@steppe/rpc';
import { RpcClient, RpcContribution } from '@steppe/rpc/di';
import { Clock, namedLogger, provide, Startable } from '@steppe/runtime/di';
import { WorkerPool } from '@steppe/scheduler/di';
import { SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY } from '@steppe/state/internal';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { SchedulingMonitor } from '../scheduling/scheduling-monitor.js';

/** The evaluation types that the workers of a server process. */
const StatusScheduledTypes = defineRpcMethod<null, readonly string[]>('Status.ScheduledTypes', { callers: ['server'] });
const RESPONSE_TIMEOUT_MS = 2_000;
const CHECKS = { schedulers: 'workerWarning', 'eval-broker': 'brokerWarning' } as const;

/** Health checks that warn when the region does not schedule some jobs. */
export const schedulingHealthModule = new ContainerModule(({ bind }) => {
  provide(
    bind(SchedulingMonitor),
    {
      addresses: AgentAddresses,
      leadership: Leadership,
      state: StateStore,
      rpc: RpcClient,
      pool: WorkerPool,
      clock: Clock,
      logger: namedLogger('nomad'),
    },
    ({ addresses, leadership, state, rpc, ...deps }) =>
      new SchedulingMonitor({
        ...deps,
        others: () => leadership.leader() && leadership.peers().filter((address) => address !== addresses.peer),
        ask: (address, { signal }) =>
          rpc.call(address, StatusScheduledTypes, null, { signal, timeoutMs: RESPONSE_TIMEOUT_MS }),
        isBrokerPaused: () =>
          state.snapshot().get(SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY)?.pauseEvalBroker === true,
      }),
  );
  bind(Startable).toService(SchedulingMonitor);
  provide(bind(RpcContribution), { monitor: SchedulingMonitor }, ({ monitor }) => ({
    endpoints: [rpcEndpoint(StatusScheduledTypes, async () => monitor.ownTypes)],
  }));
  for (const [name, warning] of Object.entries(CHECKS)) {
    provide(bind(HealthCheck), { monitor: SchedulingMonitor }, ({ monitor }) => ({
      name,
      role: 'server' as const,
      check: () => {
        const message = monitor[warning];
        return message === undefined ? HEALTHY : { ok: true, message };
      },
    }));
  }
});
