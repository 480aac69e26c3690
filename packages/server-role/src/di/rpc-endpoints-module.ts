import { AgentAddresses, AgentIdentity } from '@steppe/agent-core/di';
import { AgentClock, ClientCertificateCheck, OperationMeter } from '@steppe/agent-core/internal';
import { AgentConfig } from '@steppe/config/di';
import { Membership } from '@steppe/gossip/di';
import { AllocReports, NodeAllocations, NodeRegistry } from '@steppe/region';
import {
  CsiAttachments,
  DiskHandovers,
  IngressWaits,
  NodeAdmission,
  NodeVolumes,
  RegionUsage,
  RestartSlots,
  SelfDrains,
} from '@steppe/region/internal';
import { NodeKeys, ReverseSessions, RpcClient, RpcContribution, RpcServerOptions } from '@steppe/rpc/di';
import { Clock, Metrics, provide, Random, Startable } from '@steppe/runtime/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { AddressEndpoints } from '../addresses/address-endpoints.js';
import { AddressFeed } from '../addresses/address-feed.js';
import { RegionAddresses } from '../addresses/region-addresses.js';
import { ServerPeers } from '../cluster/server-peers.js';
import { outerServersOf } from '../cluster/outer-servers.js';
import { OutdatedServers } from '../cluster/outdated-servers.js';
import { ClusterEndpoints } from '../rpc/cluster-endpoints.js';
import { DiskEndpoints } from '../rpc/disk-endpoints.js';
import { EvictionGuard } from '../rpc/eviction-guard.js';
import { NodeConnections } from '../rpc/node-connections.js';
import { RegisteredNodeKeys } from '../rpc/registered-node-keys.js';
import { ServerStartup } from '../state/server-startup.js';

/** RPC also listens on the machine's outer address if the API does, unless RPC has its own address configured. */
const outerHostsOf = ({ addresses, advertise: { outer }, bindAddr }: AgentConfig): readonly string[] =>
  addresses.rpc === bindAddr ? addresses.http.split(/\s+/).filter((host) => host === outer && host !== bindAddr) : [];

/** The RPC listener, and the methods that nodes and servers call. */
export const rpcEndpointsModule = new ContainerModule(({ bind }) => {
  provide(bind(EvictionGuard), { state: StateStore }, (deps) => new EvictionGuard(deps));
  bind(Startable).toService(EvictionGuard);
  provide(bind(ClientCertificateCheck), { guard: EvictionGuard }, ({ guard }) => guard.checkHttpsClient);
  provide(
    bind(RpcServerOptions),
    {
      config: AgentConfig,
      addresses: AgentAddresses,
      startup: ServerStartup,
      guard: EvictionGuard,
      outdated: OutdatedServers,
    },
    ({ config, addresses, startup, guard, outdated }): RpcServerOptions => ({
      host: config.addresses.rpc,
      otherHosts: outerHostsOf(config),
      port: config.ports.rpc,
      maxSessionsPerAddress: config.limits.rpcMaxConnsPerClient,
      handshakeTimeoutMs: config.limits.rpcHandshakeTimeoutMs,
      keepAliveIntervalMs: config.rpc.keepAliveIntervalMs,
      keepAliveTimeoutMs: config.rpc.connectionWriteTimeoutMs,
      admit: (call) => outdated.admitCall(call) ?? startup.admitCall(call),
      checkPeer: guard.checkPeer,
      onListening: (port: number) => addresses.rpcBound(port),
    }),
  );
  provide(
    bind(NodeKeys),
    { state: StateStore, startup: ServerStartup },
    ({ state, startup }) => new RegisteredNodeKeys(state, startup),
  );
  provide(
    bind(RegionAddresses),
    { identity: AgentIdentity, state: StateStore, membership: Membership },
    ({ identity: { region }, ...deps }) => new RegionAddresses({ ...deps, region }),
  );
  provide(
    bind(AddressEndpoints),
    {
      identity: AgentIdentity,
      addresses: RegionAddresses,
      state: StateStore,
      peers: ServerPeers,
      rpc: RpcClient,
      clock: Clock,
    },
    ({ identity: { region }, ...deps }) => new AddressEndpoints({ ...deps, region, feed: new AddressFeed(deps) }),
  );
  bind(RpcContribution).toService(AddressEndpoints);
  provide(
    bind(ClusterEndpoints),
    {
      identity: AgentIdentity,
      nodes: NodeRegistry,
      admission: NodeAdmission,
      allocations: NodeAllocations,
      reports: AllocReports,
      volumes: NodeVolumes,
      usage: RegionUsage,
      restartSlots: RestartSlots,
      ingressWaits: IngressWaits,
      attachments: CsiAttachments,
      state: StateStore,
      leadership: Leadership,
      rpc: RpcClient,
      connections: NodeConnections,
      addresses: AddressEndpoints,
      guard: EvictionGuard,
      membership: Membership,
      ownClock: AgentClock,
      random: Random,
      clock: Clock,
    },
    ({ identity, state, random, membership, ...deps }) =>
      new ClusterEndpoints({
        ...deps,
        serverId: identity.serverId ?? '',
        outerServers: () => outerServersOf(membership.members(), identity.region),
        drains: new SelfDrains({ state, random, clock: deps.clock }),
      }),
  );
  provide(
    bind(RpcContribution),
    { endpoints: ClusterEndpoints, metrics: Metrics, clock: Clock },
    ({ endpoints, ...deps }) => new OperationMeter(deps).measuredEndpoints(endpoints),
  );
  provide(
    bind(RpcContribution),
    { state: StateStore, sessions: ReverseSessions, connections: NodeConnections, rpc: RpcClient, clock: Clock },
    ({ sessions, connections, rpc, ...deps }) =>
      new DiskEndpoints({ handovers: new DiskHandovers(deps), sessions, connections, rpc }),
  );
});
