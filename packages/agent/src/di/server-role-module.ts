import { ClientRuntime } from '@steppe/client/di';
import { AgentConfig } from '@steppe/config/di';
import { GossipPoolOptions, MemberGuard, Membership } from '@steppe/gossip/di';
import { JoinKeeper, serverTags } from '@steppe/gossip';
import { NodeKeys, ReverseSessions, RpcClient, RpcContribution, RpcServerOptions } from '@steppe/rpc/di';
import { Clock, MetricSource, Logger, Metrics, Random, Startable } from '@steppe/runtime/di';
import { ALLOCATIONS, NODES } from '@steppe/state';
import { Leadership, SingleServerOptions, StateEngine, StateOptions, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { join } from 'node:path';
import { LeaderSearch } from '../cluster/leader-search.js';
import {
  AllocReports,
  DiskHandovers,
  NodeAllocations,
  NodeAvailability,
  NodeDrainer,
  NodeRegistry,
  NodeVolumes,
  RPC_HOLD_MS,
  RegionMetrics,
  StateBackups,
  StateReads,
  WorkloadTokens,
  awaitLeader,
  SelfDrains,
} from '@steppe/region';
import { LocalClusterView } from '../cluster/local-cluster-view.js';
import { RegionServers } from '../cluster/region-servers.js';
import { ServerPeers } from '../cluster/server-peers.js';
import { LeaderCheck, StorageCheck } from '../health/built-in-checks.js';
import { isAuthoritative, memberName } from '../identity/agent-identity.js';
import { memberGuard } from '../membership/member-guard.js';
import { StoredMembershipRules } from '../state/membership-rules.js';
import { stateSettings } from '../state/state-settings.js';
import { isEmbedded, memberSettings, runsMember } from '../state/member-settings.js';
import { gossipTiming, joinSettings } from '../membership/gossip-settings.js';
import { BUILD } from '../identity/build.js';
import { serverFolder } from '../identity/create-identity.js';
import { FatalErrors } from '../lifecycle/fatal-errors.js';
import { OperationMeter } from '../metrics/operation-meter.js';
import { NodeTokens } from '../relay/node-tokens.js';
import { RelayedRequestHandler } from '../relay/relayed-request-handler.js';
import { ClusterEndpoints } from '../rpc/cluster-endpoints.js';
import { DiskEndpoints } from '../rpc/disk-endpoints.js';
import { RegisteredNodeKeys } from '../rpc/registered-node-keys.js';
import { NodeConnections } from '../rpc/node-connections.js';
import { GossipStats, ServerStats, StateStats } from '../stats/built-in-sections.js';
import { ServerTargets } from '../targets/server-targets.js';
import { bindRegionServers } from './region-servers.js';
import { maybe } from './injection.js';
import { RpcCertificates } from '../rpc/rpc-certificates.js';
import {
  AgentAddresses,
  AgentHost,
  AgentIdentity,
  ClusterView,
  HealthCheck,
  StatsSection,
  TargetResolver,
} from './tokens.js';

/** Services of the server role. */
export const serverRoleModule = new ContainerModule(({ bind }) => {
  bind(RpcServerOptions).toResolvedValue(
    (config: AgentConfig, addresses: AgentAddresses) => ({
      host: config.addresses.rpc,
      port: config.ports.rpc,
      maxSessionsPerAddress: config.limits.rpcMaxConnsPerClient,
      handshakeTimeoutMs: config.limits.rpcHandshakeTimeoutMs,
      keepAliveIntervalMs: config.rpc.keepAliveIntervalMs,
      keepAliveTimeoutMs: config.rpc.connectionWriteTimeoutMs,
      // Other programs may contribute methods that they defined before schemas existed.
      withoutSchema: 'warn' as const,
      onListening: (port: number) => addresses.rpcBound(port),
    }),
    [AgentConfig, AgentAddresses],
  );
  bind(NodeKeys).toResolvedValue((state: StateStore) => new RegisteredNodeKeys(state), [StateStore]);
  bind(GossipPoolOptions).toResolvedValue(
    (config: AgentConfig, identity: AgentIdentity, addresses: AgentAddresses) => {
      const { server, ports } = config;
      const folder = serverFolder(config);
      return {
        name: memberName(identity),
        host: config.addresses.serf,
        port: ports.serf,
        advertiseHost: addresses.gossipHost,
        tags: () =>
          serverTags({
            id: identity.serverId ?? '',
            region: identity.region,
            datacenter: identity.datacenter,
            build: BUILD.fullVersion,
            rpcAddress: addresses.rpcHost,
            rpcPort: addresses.rpcPort,
            bootstrapExpect: server.bootstrapExpect,
            ...(runsMember(config) ? { etcdPort: server.state.etcd.peerPort } : {}),
          }),
        timing: gossipTiming(server.gossipProfile),
        rejoinAfterLeave: server.rejoinAfterLeave,
        ...(server.encrypt.isEmpty ? {} : { encryptKey: server.encrypt }),
        ...(folder === undefined
          ? {}
          : { keyringFile: join(folder, 'serf.keyring'), snapshotFile: join(folder, 'serf', 'snapshot') }),
      };
    },
    [AgentConfig, AgentIdentity, AgentAddresses],
  );
  bind(MemberGuard).toResolvedValue(
    (config: AgentConfig, identity: AgentIdentity) =>
      memberGuard({
        ownName: memberName(identity),
        region: identity.region,
        open: config.server.openGossipPool,
        embedded: isEmbedded(config),
      }),
    [AgentConfig, AgentIdentity],
  );
  bind(JoinKeeper).toResolvedValue(
    (
      { server }: AgentConfig,
      membership: Membership,
      fatal: FatalErrors,
      clock: Clock,
      random: Random,
      logger: Logger,
    ) =>
      new JoinKeeper(joinSettings(server), {
        membership,
        clock,
        random,
        logger: logger.named('agent.joiner'),
        onExhausted: (error) => fatal.report(error),
      }),
    [AgentConfig, Membership, FatalErrors, Clock, Random, Logger],
  );
  bind(Startable).toService(JoinKeeper);
  bind(SingleServerOptions).toResolvedValue(
    (config: AgentConfig, identity: AgentIdentity, addresses: AgentAddresses) => ({
      serverId: identity.serverId ?? '',
      rpcAddress: () => addresses.peer,
      bootstrapExpect: config.server.bootstrapExpect,
    }),
    [AgentConfig, AgentIdentity, AgentAddresses],
  );
  bind(StoredMembershipRules).toResolvedValue(
    ({ autopilot }: AgentConfig) =>
      new StoredMembershipRules({
        cleanupDeadServers: autopilot.cleanupDeadServers ?? true,
        minQuorum: autopilot.minQuorum,
        stabilizationMs: autopilot.serverStabilizationTimeMs,
      }),
    [AgentConfig],
  );
  bind(Startable).toResolvedValue(
    (rules: StoredMembershipRules, state: StateStore) => rules.readFrom(state),
    [StoredMembershipRules, StateStore],
  );
  bind(StateOptions).toResolvedValue(
    (
      config: AgentConfig,
      identity: AgentIdentity,
      membership: Membership,
      certificates: RpcCertificates,
      rules: StoredMembershipRules,
      { environment }: AgentHost,
    ) => {
      const sources = { identity, membership, certificates, rules, searchPath: environment['PATH'] ?? '' };
      return stateSettings(config, runsMember(config) ? memberSettings(config, sources) : undefined);
    },
    [AgentConfig, AgentIdentity, Membership, RpcCertificates, StoredMembershipRules, AgentHost],
  );
  bind(StateBackups).toResolvedValue(
    (config: AgentConfig, state: StateStore, leadership: Leadership, clock: Clock, logger: Logger) => {
      const { intervalMs, keep } = config.server.state.backups;
      const folder = serverFolder(config);
      return new StateBackups(
        { folder: join(folder ?? '', 'backups'), keep, intervalMs: folder === undefined ? 0 : intervalMs },
        { state, leadership, clock, logger: logger.named('nomad.state') },
      );
    },
    [AgentConfig, StateStore, Leadership, Clock, Logger],
  );
  bind(Startable).toService(StateBackups);
  bind(NodeRegistry).toResolvedValue(
    (
      config: AgentConfig,
      identity: AgentIdentity,
      addresses: AgentAddresses,
      peers: ServerPeers,
      state: StateStore,
      leadership: Leadership,
      clock: Clock,
      random: Random,
      logger: Logger,
    ) => {
      const { minHeartbeatTtlMs, maxHeartbeatsPerSecond, heartbeatGraceMs, failoverHeartbeatTtlMs } = config.server;
      return new NodeRegistry(
        {
          minHeartbeatTtlMs,
          maxHeartbeatsPerSecond,
          heartbeatGraceMs,
          failoverHeartbeatTtlMs,
          createsNodePools: isAuthoritative(config, identity),
        },
        {
          state,
          leadership,
          servers: () => [addresses.rpc, ...peers.alive(identity.region).map(({ clientAddress }) => clientAddress)],
          clock,
          random,
          logger: logger.named('nomad'),
        },
      );
    },
    [AgentConfig, AgentIdentity, AgentAddresses, ServerPeers, StateStore, Leadership, Clock, Random, Logger],
  );
  bind(Startable).toService(NodeRegistry);
  bind(RegionMetrics).toResolvedValue(
    ({ telemetry }: AgentConfig, state: StateStore, leadership: Leadership, nodes: NodeRegistry, clock: Clock) =>
      new RegionMetrics(
        { omitDispatched: telemetry.disableDispatchedJobSummaryMetrics },
        { state, leadership, nodes, clock },
      ),
    [AgentConfig, StateStore, Leadership, NodeRegistry, Clock],
  );
  bind(MetricSource).toService(RegionMetrics);
  bind(NodeAllocations).toResolvedValue(
    (state: StateStore, clock: Clock, tokens: WorkloadTokens) => new NodeAllocations({ state, clock, tokens }),
    [StateStore, Clock, WorkloadTokens],
  );
  bind(AllocReports).toResolvedValue(
    (state: StateStore, clock: Clock, random: Random, logger: Logger) =>
      new AllocReports({ state, clock, random, logger: logger.named('nomad') }),
    [StateStore, Clock, Random, Logger],
  );
  bind(NodeVolumes).toResolvedValue(
    (state: StateStore, clock: Clock) => new NodeVolumes({ state, clock }),
    [StateStore, Clock],
  );
  bind(NodeAvailability).toResolvedValue(
    (state: StateStore, clock: Clock, random: Random) => new NodeAvailability({ state, clock, random }),
    [StateStore, Clock, Random],
  );
  bind(NodeDrainer).toResolvedValue(
    (
      state: StateStore,
      leadership: Leadership,
      availability: NodeAvailability,
      clock: Clock,
      random: Random,
      logger: Logger,
    ) => new NodeDrainer({ state, leadership, availability, clock, random, logger: logger.named('nomad') }),
    [StateStore, Leadership, NodeAvailability, Clock, Random, Logger],
  );
  bind(Startable).toService(NodeDrainer);
  bind(StateReads).toResolvedValue(
    (leadership: Leadership, state: StateStore, clock: Clock, random: Random) =>
      new StateReads({ leadership, state, clock, random }),
    [Leadership, StateStore, Clock, Random],
  );
  bind(LocalClusterView).toResolvedValue(
    (
      identity: AgentIdentity,
      membership: Membership,
      leadership: Leadership,
      state: StateStore,
      reads: StateReads,
      servers: RegionServers,
      clock: Clock,
    ) => new LocalClusterView({ identity, membership, leadership, state, reads, servers, clock }),
    [AgentIdentity, Membership, Leadership, StateStore, StateReads, RegionServers, Clock],
  );
  bindRegionServers(bind);
  bind(ClusterView).toService(LocalClusterView);
  bind(ServerPeers).toResolvedValue(
    (identity: AgentIdentity, membership: Membership) => new ServerPeers({ ownName: memberName(identity), membership }),
    [AgentIdentity, Membership],
  );
  bind(NodeConnections).toResolvedValue(
    (identity: AgentIdentity, sessions: ReverseSessions, peers: ServerPeers, rpc: RpcClient, logger: Logger) =>
      new NodeConnections({ region: identity.region, sessions, peers, rpc, logger: logger.named('nomad') }),
    [AgentIdentity, ReverseSessions, ServerPeers, RpcClient, Logger],
  );
  bind(NodeTokens).toResolvedValue(
    ({ region }: AgentIdentity, state: StateStore, peers: ServerPeers, rpc: RpcClient, clock: Clock) =>
      new NodeTokens({ state, rpc, clock, servers: () => peers.alive(region).map(({ peerAddress }) => peerAddress) }),
    [AgentIdentity, StateStore, ServerPeers, RpcClient, Clock],
  );
  bind(TargetResolver).toResolvedValue(
    (
      identity: AgentIdentity,
      client: ClientRuntime | undefined,
      peers: ServerPeers,
      connections: NodeConnections,
      leadership: Leadership,
      state: StateStore,
      clock: Clock,
      random: Random,
    ) =>
      new ServerTargets({
        identity,
        localNodeId: () => client?.nodeId,
        peers,
        connections,
        leaderId: () => leadership.leader()?.id,
        leader: () => awaitLeader(leadership, { clock, timeoutMs: RPC_HOLD_MS }),
        searchLeader: () => new LeaderSearch(leadership, clock),
        node: (id) => state.snapshot().get(NODES, id),
        nodeOfAllocation: (id) => state.snapshot().get(ALLOCATIONS, id)?.nodeId,
        random,
      }),
    [AgentIdentity, maybe(ClientRuntime), ServerPeers, NodeConnections, Leadership, StateStore, Clock, Random],
  );
  bind(ClusterEndpoints).toResolvedValue(
    (
      identity: AgentIdentity,
      nodes: NodeRegistry,
      allocations: NodeAllocations,
      reports: AllocReports,
      volumes: NodeVolumes,
      state: StateStore,
      leadership: Leadership,
      rpc: RpcClient,
      connections: NodeConnections,
      clock: Clock,
    ) =>
      new ClusterEndpoints({
        serverId: identity.serverId ?? '',
        nodes,
        allocations,
        reports,
        volumes,
        drains: new SelfDrains({ state, clock }),
        leadership,
        rpc,
        connections,
        clock,
      }),
    [
      AgentIdentity,
      NodeRegistry,
      NodeAllocations,
      AllocReports,
      NodeVolumes,
      StateStore,
      Leadership,
      RpcClient,
      NodeConnections,
      Clock,
    ],
  );
  bind(RpcContribution).toResolvedValue(
    (endpoints: ClusterEndpoints, metrics: Metrics, clock: Clock) =>
      new OperationMeter({ metrics, clock }).measuredEndpoints(endpoints),
    [ClusterEndpoints, Metrics, Clock],
  );
  bind(RpcContribution).toService(RelayedRequestHandler);
  bind(RpcContribution).toResolvedValue(
    (state: StateStore, sessions: ReverseSessions, connections: NodeConnections, rpc: RpcClient, clock: Clock) =>
      new DiskEndpoints({ handovers: new DiskHandovers({ state, clock }), sessions, connections, rpc }),
    [StateStore, ReverseSessions, NodeConnections, RpcClient, Clock],
  );
  bind(LeaderCheck).toResolvedValue(
    (leadership: Leadership, engine: StateEngine) => new LeaderCheck(leadership, engine),
    [Leadership, StateEngine],
  );
  bind(HealthCheck).toService(LeaderCheck);
  bind(StorageCheck).toResolvedValue((engine: StateEngine) => new StorageCheck(engine), [StateEngine]);
  bind(HealthCheck).toService(StorageCheck);
  bind(ServerStats).toResolvedValue(
    (config: AgentConfig, leadership: Leadership, view: LocalClusterView) =>
      new ServerStats(
        { bootstrapExpect: config.server.bootstrapExpect },
        { leadership, regions: () => view.knownRegions().length },
      ),
    [AgentConfig, Leadership, LocalClusterView],
  );
  bind(StateStats).toResolvedValue(
    (state: StateStore, leadership: Leadership) => new StateStats({ state, leadership }),
    [StateStore, Leadership],
  );
  bind(GossipStats).toResolvedValue((membership: Membership) => new GossipStats(membership), [Membership]);
  for (const section of [ServerStats, StateStats, GossipStats]) bind(StatsSection).toService(section);
});
