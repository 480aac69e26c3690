import { AgentIdentity } from '@steppe/agent-core/di';
import { AgentConfig } from '@steppe/config/di';
import { NodeAvailability, SchedulerThreads, SchedulingService, StateBackedSchedulingStore } from '@steppe/region';
import { LeaderSchedulingClient, SchedulingEndpoints, WaitRepair } from '@steppe/region/internal';
import { RpcClient, RpcContribution } from '@steppe/rpc/di';
import { Clock, Metrics, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { PlanRejectionTracker } from '@steppe/scheduler';
import {
  EvalSource,
  JobGcInterval,
  PlannerBackend,
  PlanRejections,
  RegionScheduling,
  SchedulingStore,
} from '@steppe/scheduler/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';

/** Connects scheduling to the region's state, the leader and leadership changes. */
export const leaderSchedulingModule = new ContainerModule(({ bind }) => {
  provide(
    bind(StateBackedSchedulingStore),
    { state: StateStore, clock: Clock, random: Random },
    (deps) => new StateBackedSchedulingStore(deps),
  );
  bind(SchedulingStore).toService(StateBackedSchedulingStore);
  provide(bind(JobGcInterval), { config: AgentConfig }, ({ config: { server } }) => server.jobGcIntervalMs);
  provide(
    bind(PlanRejections),
    {
      config: AgentConfig,
      availability: NodeAvailability,
      clock: Clock,
      logger: namedLogger('nomad.planner'),
      metrics: Metrics,
    },
    ({
      config: {
        server: { planRejectionTracker },
      },
      availability,
      clock,
      logger,
      metrics,
    }) =>
      planRejectionTracker.enabled
        ? new PlanRejectionTracker(planRejectionTracker, {
            keepOut: (nodeId) => availability.keepOut(nodeId),
            clock,
            logger,
            metrics,
          })
        : { rejected: () => undefined },
  );
  provide(
    bind(LeaderSchedulingClient),
    {
      identity: AgentIdentity,
      scheduling: RegionScheduling,
      store: StateBackedSchedulingStore,
      leadership: Leadership,
      rpc: RpcClient,
      clock: Clock,
    },
    ({ identity, scheduling, store, leadership, rpc, clock }) =>
      new LeaderSchedulingClient({
        serverId: identity.serverId ?? '',
        entrance: scheduling.entrance,
        store,
        leadership,
        rpc,
        clock,
      }),
  );
  provide(bind(EvalSource), { client: LeaderSchedulingClient, threads: SchedulerThreads }, ({ client, threads }) =>
    threads.whenLoaded(client),
  );
  bind(PlannerBackend).toService(LeaderSchedulingClient);
  provide(
    bind(SchedulingEndpoints),
    { scheduling: RegionScheduling, store: StateBackedSchedulingStore, leadership: Leadership },
    ({ scheduling: { entrance }, store, leadership }) => new SchedulingEndpoints({ entrance, store, leadership }),
  );
  bind(RpcContribution).toService(SchedulingEndpoints);
  provide(
    bind(SchedulingService),
    { scheduling: RegionScheduling, state: StateStore, leadership: Leadership, logger: namedLogger('nomad') },
    ({ scheduling: { leader }, state, leadership, logger }) =>
      new SchedulingService({ leader, state, leadership, logger }),
  );
  bind(Startable).toService(SchedulingService);
  provide(
    bind(WaitRepair),
    { state: StateStore, leadership: Leadership, clock: Clock, logger: namedLogger('nomad') },
    (deps) => new WaitRepair(deps),
  );
  bind(Startable).toService(WaitRepair);
});
