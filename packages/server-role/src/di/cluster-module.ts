import { HEALTHY } from '@steppe/agent-core';
import { AgentHost, AgentIdentity, HealthCheck, StatsSection } from '@steppe/agent-core/di';
import { AgentClock, LeaveRequests, serverDir, StatusPing } from '@steppe/agent-core/internal';
import { AgentConfig } from '@steppe/config/di';
import { EventSubscriber } from '@steppe/extension';
import { Membership } from '@steppe/gossip/di';
import { HealthWatch, ServerClocks, StateReads, UploadReplica, RegionRules } from '@steppe/region/internal';
import { ClusterView } from '@steppe/region-api/di';
import { LocalClusterView, ServerChanges } from '@steppe/region-api/internal';
import { RpcClient, RpcContribution } from '@steppe/rpc/di';
import { Clock, many, MetricSource, namedLogger, provide, Startable } from '@steppe/runtime/di';
import { Leadership, ServerState, StateEngine, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { LeaderContact } from '../cluster/leader-contact.js';
import { RegionServers } from '../cluster/region-servers.js';
import { ServerDeparture } from '../cluster/server-departure.js';
import { ServerStats, StateStats } from '../cluster/server-stats.js';
import { ExtensionComparison } from '../cluster/extension-comparison.js';
import { OrphanedData } from '../cluster/orphaned-data.js';
import { fetchServerReport, ServerReports } from '../rpc/server-reports.js';

/** Timeout for the ping to the target of a leadership transfer. */
const PING_MS = 2_000;

/** The servers of the region, and their health. */
export const clusterModule = new ContainerModule(({ bind }) => {
  provide(
    bind(LocalClusterView),
    {
      identity: AgentIdentity,
      membership: Membership,
      leadership: Leadership,
      state: StateStore,
      reads: StateReads,
      servers: RegionServers,
      clock: Clock,
    },
    (deps) => new LocalClusterView(deps),
  );
  bind(ClusterView).toService(LocalClusterView);
  provide(
    bind(RegionServers),
    { identity: AgentIdentity, membership: Membership, leadership: Leadership, storage: ServerState },
    ({ identity, membership, leadership, storage: { peers } }) =>
      new RegionServers({ identity, membership, leadership, storagePeers: peers }),
  );
  provide(
    bind(ServerReports),
    {
      state: StateStore,
      engine: StateEngine,
      leadership: Leadership,
      ownClock: AgentClock,
      contact: LeaderContact,
      extensions: ExtensionComparison,
      clock: Clock,
    },
    ({ extensions, ...deps }) => new ServerReports({ ...deps, extensions: extensions.own }),
  );
  bind(RpcContribution).toService(ServerReports);
  provide(
    bind(ServerDeparture),
    {
      identity: AgentIdentity,
      servers: RegionServers,
      membership: Membership,
      leadership: Leadership,
      state: StateStore,
      storage: ServerState,
      uploads: UploadReplica,
      rpc: RpcClient,
      clock: Clock,
    },
    (deps) => new ServerDeparture(deps),
  );
  bind(RpcContribution).toService(ServerDeparture);
  provide(
    bind(Startable),
    { config: AgentConfig, departure: ServerDeparture, logger: namedLogger('nomad') },
    ({ config, ...deps }) => new LeaveRequests(serverDir(config), deps),
  );
  provide(
    bind(ServerChanges),
    { servers: RegionServers, leadership: Leadership, storage: ServerState, rpc: RpcClient },
    ({ servers, leadership, storage: { peers }, rpc }) =>
      new ServerChanges({
        servers,
        leadership,
        storagePeers: peers,
        ping: (address) => rpc.call(address, StatusPing, null, { timeoutMs: PING_MS }),
      }),
  );
  provide(
    bind(ServerClocks),
    { leadership: Leadership, own: AgentClock, clock: Clock, logger: namedLogger('nomad.autopilot') },
    (deps) => new ServerClocks(deps),
  );
  bind(MetricSource).toService(ServerClocks);
  provide(bind(HealthCheck), { clocks: ServerClocks }, ({ clocks }) => ({
    name: 'peer-clock',
    role: 'server' as const,
    check: () => {
      const { warnings } = clocks;
      return warnings.length === 0 ? HEALTHY : { ok: true, message: warnings.join('. ') };
    },
  }));
  provide(
    bind(HealthWatch),
    {
      clocks: ServerClocks,
      extensions: ExtensionComparison,
      servers: RegionServers,
      state: StateStore,
      engine: StateEngine,
      leadership: Leadership,
      storage: ServerState,
      rpc: RpcClient,
      clock: Clock,
      logger: namedLogger('nomad.autopilot'),
    },
    ({ clocks, extensions, servers, state, engine, leadership, storage: { peers }, rpc, clock, logger }) =>
      new HealthWatch(
        { needsMajority: peers !== undefined },
        {
          state,
          engine,
          leadership,
          servers: () => servers.listAll(),
          ask: (address, options) =>
            clocks
              .read(address, (offset) => fetchServerReport(rpc, address, { ...options, offset }))
              .then((report) => extensions.note(address, report)),
          onDidPoll: (polled) => clocks.assess(polled),
          clock,
          logger,
        },
      ),
  );
  bind(Startable).toService(HealthWatch);
  bind(MetricSource).toService(HealthWatch);
  provide(
    bind(ServerStats),
    { config: AgentConfig, leadership: Leadership, view: LocalClusterView },
    ({ config, leadership, view }) =>
      new ServerStats(
        { bootstrapExpect: config.server.bootstrapExpect },
        { leadership, regions: () => view.knownRegions().length },
      ),
  );
  provide(bind(StateStats), { state: StateStore, leadership: Leadership }, (deps) => new StateStats(deps));
  bind(StatsSection).toService(ServerStats);
  bind(StatsSection).toService(StateStats);
  provide(
    bind(ExtensionComparison),
    { host: AgentHost, logger: namedLogger('nomad') },
    ({ host, logger }) => new ExtensionComparison(host.extensions ?? [], logger),
  );
  provide(
    bind(OrphanedData),
    { state: StateStore, subscribers: many(EventSubscriber), rules: RegionRules, logger: namedLogger('nomad') },
    (deps) => new OrphanedData(deps),
  );
  bind(Startable).toService(OrphanedData);
  bind(StatsSection).toService(OrphanedData);
});
