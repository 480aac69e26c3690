import { AgentAddresses, AgentIdentity } from '@steppe/agent-core/di';
import { isAuthoritative } from '@steppe/agent-core/internal';
import { introductionEnforcement } from '@steppe/config/internal';
import { AgentConfig } from '@steppe/config/di';
import { AllocReports, NodeAllocations, NodeRegistry, WorkloadTokens } from '@steppe/region';
import {
  JobTallyCache,
  NodeAdmission,
  NodeIdentities,
  NodeJwts,
  NodeVolumes,
  RegionLineage,
  RegionMetrics,
  RegionUsage,
  RestartSlots,
} from '@steppe/region/internal';
import { RpcClient } from '@steppe/rpc/di';
import { Clock, Metrics, MetricSource, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { REQUEST_SLICER } from '@steppe/runtime/internal';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { ServerPeers } from '../cluster/server-peers.js';
import { ReportedStalls } from '../cluster/stalled-agents.js';
import { usagePointsFetcher } from '../rpc/usage-endpoints.js';

/** What client nodes report and fetch. */
export const nodesModule = new ContainerModule(({ bind }) => {
  provide(
    bind(RegionLineage),
    { state: StateStore, leadership: Leadership, clock: Clock, random: Random, logger: namedLogger('nomad') },
    (deps) => new RegionLineage(deps),
  );
  bind(Startable).toService(RegionLineage);
  provide(
    bind(NodeRegistry),
    {
      lineage: RegionLineage,
      stalls: ReportedStalls,
      config: AgentConfig,
      identity: AgentIdentity,
      addresses: AgentAddresses,
      peers: ServerPeers,
      state: StateStore,
      leadership: Leadership,
      clock: Clock,
      random: Random,
      logger: namedLogger('nomad'),
    },
    ({ config, identity, addresses, peers, state, leadership, lineage, stalls, clock, random, logger }) => {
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
          lineage,
          causeOfSilence: (nodeId) => stalls.causeOfSilence(nodeId),
          servers: () => [
            addresses.rpc,
            ...peers.sharingState(identity.region, leadership).map(({ clientAddress }) => clientAddress),
          ],
          clock,
          random,
          logger,
        },
      );
    },
  );
  bind(Startable).toService(NodeRegistry);
  provide(
    bind(NodeAdmission),
    {
      config: AgentConfig,
      nodes: NodeRegistry,
      jwts: NodeJwts,
      identities: NodeIdentities,
      state: StateStore,
      leadership: Leadership,
      clock: Clock,
      logger: namedLogger('nomad'),
      metrics: Metrics,
    },
    ({ config, ...deps }) => new NodeAdmission({ enforcement: introductionEnforcement(config) }, deps),
  );
  provide(
    bind(RegionMetrics),
    { config: AgentConfig, state: StateStore, leadership: Leadership, nodes: NodeRegistry, clock: Clock },
    ({ config: { telemetry }, ...deps }) =>
      new RegionMetrics({ omitDispatched: telemetry.disableDispatchedJobSummaryMetrics }, deps),
  );
  bind(MetricSource).toService(RegionMetrics);
  provide(bind(JobTallyCache), { state: StateStore }, (deps) => new JobTallyCache(deps));
  bind(Startable).toService(JobTallyCache);
  provide(
    bind(RegionUsage),
    { state: StateStore, leadership: Leadership, rpc: RpcClient, clock: Clock, logger: namedLogger('nomad') },
    ({ rpc, ...deps }) => new RegionUsage({ ...deps, fetchPoints: usagePointsFetcher(rpc) }),
  );
  bind(Startable).toService(RegionUsage);
  provide(
    bind(RestartSlots),
    { state: StateStore, leadership: Leadership, clock: Clock, logger: namedLogger('nomad') },
    (deps) => new RestartSlots(deps),
  );
  bind(Startable).toService(RestartSlots);
  provide(
    bind(NodeAllocations),
    { state: StateStore, clock: Clock, tokens: WorkloadTokens },
    (deps) => new NodeAllocations({ ...deps, awaitTurn: () => REQUEST_SLICER.next('rpc') }),
  );
  provide(
    bind(AllocReports),
    { state: StateStore, clock: Clock, random: Random, logger: namedLogger('nomad') },
    (deps) => new AllocReports(deps),
  );
  provide(bind(NodeVolumes), { state: StateStore, clock: Clock }, (deps) => new NodeVolumes(deps));
});
