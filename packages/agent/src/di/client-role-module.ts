import { TokenResolver } from '@steppe/acl/di';
import { ClientMetrics, execOptions, rawExecOptions } from '@steppe/client';
import {
  AllocLink,
  ClientRuntime,
  ClientRuntimeOptions,
  ExecOptions,
  FingerprintOptions,
  RawExecOptions,
  ServerLink,
  TaskApi,
  VolumeLink,
} from '@steppe/client/di';
import { drainSettings } from '@steppe/config';
import { AgentConfig } from '@steppe/config/di';
import type { ReservedResources } from '@steppe/domain';
import { isClientTerminal, parseCores } from '@steppe/domain';
import { ReverseLinkOptions, ReverseRpcContribution, ReverseSelf, ReverseServers, RpcClient } from '@steppe/rpc/di';
import { Clock, Logger, MetricSource, Random, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clientFolder } from '../identity/create-identity.js';
import { RpcAllocLink } from '../cluster/rpc-alloc-link.js';
import { RpcVolumeLink } from '../cluster/rpc-volume-link.js';
import { RpcServerLink } from '../cluster/rpc-server-link.js';
import { ShutdownDrain } from '../drain/shutdown-drain.js';
import { KnownServersCheck, RegionCheck } from '../health/built-in-checks.js';
import { privatePaths } from '../host/private-paths.js';
import { MountedRoutes } from '../http/mounted-routes.js';
import { BUILD } from '../identity/build.js';
import { TaskApiCalls } from '../relay/task-api-calls.js';
import { RelayedRequestHandler } from '../relay/relayed-request-handler.js';
import { DiskSender } from '../rpc/disk-sender.js';
import { ClientStats } from '../stats/built-in-sections.js';
import { AgentAddresses, AgentHost, AgentIdentity, HealthCheck, StatsSection } from './tokens.js';

/** A client that is connected to a dead server is unreachable, so it checks the connection more often. */
const REVERSE_PING_MS = 5_000;

const prefersIpv6 = ({ client }: AgentConfig): boolean => client.preferredAddressFamily.toLowerCase() === 'ipv6';

/** Services of the client role. */
export const clientRoleModule = new ContainerModule(({ bind }) => {
  bind(FingerprintOptions).toResolvedValue(
    (config: AgentConfig, addresses: AgentAddresses) => ({
      cpuTotalCompute: config.client.cpuTotalCompute,
      usableCores: coresOf(config.client.reservableCores),
      reserved: reservedOf(config),
      memoryTotalMb: config.client.memoryTotalMb,
      storageFolder: config.client.allocDir || config.dataDir || tmpdir(),
      networkInterface: config.client.networkInterface,
      prefersIpv6: prefersIpv6(config),
      networkSpeed: config.client.networkSpeed,
      hostNetworks: config.client.hostNetwork,
      bridge: bridgeOf(config),
      diskTotalMb: config.client.diskTotalMb,
      diskFreeMb: config.client.diskFreeMb,
      version: BUILD.fullVersion,
      serviceDiscovery: config.client.nomadServiceDiscovery ?? true,
      httpAddress: addresses.http,
    }),
    [AgentConfig, AgentAddresses],
  );
  bind(ClientRuntimeOptions).toResolvedValue(
    (config: AgentConfig, identity: AgentIdentity, addresses: AgentAddresses, host: AgentHost) => {
      const { client, tls, devMode } = config;
      const stateFolder = clientFolder(config);
      return {
        node: {
          name: identity.nodeName,
          datacenter: identity.datacenter,
          nodeClass: client.nodeClass,
          nodePool: client.nodePool,
          meta: client.meta,
          httpAddress: addresses.http,
          tlsEnabled: tls.http,
          reserved: reservedOf(config),
          hostVolumes: Object.fromEntries(
            client.hostVolume.map(({ name, path, readOnly }) => [name, { path, readOnly }]),
          ),
          minDynamicPort: client.minDynamicPort,
          maxDynamicPort: client.maxDynamicPort,
          hostNetworks: Object.fromEntries(client.hostNetwork.map((network) => [network.name, network])),
          defaultIneligible: client.defaultIneligible,
          maxAllocs: client.nodeMaxAllocs,
          gcVolumesOnNodeGc: client.gcVolumesOnNodeGc,
          prefersIpv6: prefersIpv6(config),
        },
        ...(stateFolder === undefined ? {} : { stateFolder }),
        ...(config.dataDir === '' ? {} : { dataFolder: config.dataDir }),
        // An agent with both roles uses its own server first.
        seeds: () => [
          ...(identity.roles.server ? [addresses.rpc] : []),
          ...client.servers,
          ...client.serverJoin.retryJoin,
        ],
        devMode,
        ...(client.allocDir === '' ? {} : { allocFolder: client.allocDir }),
        ...volumesFolderOf(config),
        ...(client.cgroupParent === '' ? {} : { cgroupParent: client.cgroupParent }),
        lists: client.options,
        maxKillTimeoutMs: client.maxKillTimeoutMs,
        maxAllocs: client.gcMaxAllocs,
        garbage: {
          intervalMs: client.gcIntervalMs,
          maxDiskPercent: client.gcDiskUsageThreshold,
          maxInodePercent: client.gcInodeUsageThreshold,
        },
        environment: host.environment,
        bridge: bridgeOf(config),
      };
    },
    [AgentConfig, AgentIdentity, AgentAddresses, AgentHost],
  );
  bind(RawExecOptions).toResolvedValue(
    ({ client, plugin, devMode }: AgentConfig) => {
      const options = rawExecOptions(blockOf(plugin.find(({ name }) => name === 'raw_exec')?.config));
      // The older form of the setting.
      const isOn = ['1', 'true'].includes(client.options['driver.raw_exec.enable'] ?? '');
      return { ...options, enabled: options.enabled || devMode || isOn };
    },
    [AgentConfig],
  );
  bind(ExecOptions).toResolvedValue(
    (config: AgentConfig) => ({
      ...execOptions(blockOf(config.plugin.find(({ name }) => name === 'exec')?.config)),
      chrootEnv: Object.keys(config.client.chrootEnv).length === 0 ? undefined : config.client.chrootEnv,
      hiddenPaths: privatePaths(config),
    }),
    [AgentConfig],
  );
  bind(VolumeLink).toResolvedValue((rpc: RpcClient) => new RpcVolumeLink(rpc), [RpcClient]);
  bind(AllocLink).toResolvedValue(
    (rpc: RpcClient, logger: Logger) => new RpcAllocLink(rpc, logger.named('client')),
    [RpcClient, Logger],
  );
  bind(ServerLink).toResolvedValue((rpc: RpcClient) => new RpcServerLink(rpc), [RpcClient]);
  bind(ReverseSelf).toResolvedValue(
    ({ region }: AgentIdentity, client: ClientRuntime) =>
      () => ({ identity: { role: 'client' as const, region, id: client.nodeId }, secret: client.nodeSecret }),
    [AgentIdentity, ClientRuntime],
  );
  bind(ReverseServers).toResolvedValue((client: ClientRuntime) => () => client.servers(), [ClientRuntime]);
  bind(ReverseLinkOptions).toResolvedValue(
    ({ rpc }: AgentConfig) => ({
      dialTimeoutMs: rpc.dialTimeoutMs,
      keepAliveIntervalMs: Math.min(rpc.keepAliveIntervalMs, REVERSE_PING_MS),
      keepAliveTimeoutMs: Math.min(rpc.connectionWriteTimeoutMs, REVERSE_PING_MS),
    }),
    [AgentConfig],
  );
  bind(TaskApi).toDynamicValue((context) => {
    const { acl } = context.get(AgentConfig);
    return new TaskApiCalls({
      entrance: context.get(RelayedRequestHandler),
      mounted: context.get(MountedRoutes),
      // Resolved on use, because the client runtime depends on this service.
      resolver: () => (acl.enabled ? context.get(TokenResolver) : undefined),
      isLive: (id) =>
        context
          .get(ClientRuntime)
          .allocations()
          .some((state) => state.allocation.id === id && !isClientTerminal(state)),
      regionName: context.get(AgentIdentity).region,
      region: () => context.get(ClientRuntime).region,
      clock: context.get(Clock),
      random: context.get(Random),
    });
  });
  bind(ReverseRpcContribution).toResolvedValue(
    ({ reverse }: RelayedRequestHandler) => reverse,
    [RelayedRequestHandler],
  );
  bind(DiskSender).toResolvedValue((client: ClientRuntime) => new DiskSender(client), [ClientRuntime]);
  bind(ReverseRpcContribution).toService(DiskSender);
  bind(Startable).toService(DiskSender);

  bind<ShutdownDrain | undefined>(ShutdownDrain).toResolvedValue(
    (
      { client: { drainOnShutdown, maxKillTimeoutMs } }: AgentConfig,
      client: ClientRuntime,
      rpc: RpcClient,
      clock: Clock,
      logger: Logger,
    ) => {
      const settings = drainSettings(drainOnShutdown);
      const deps = { client, rpc, clock, logger: logger.named('client') };
      return settings && new ShutdownDrain({ ...settings, maxKillTimeoutMs }, deps);
    },
    [AgentConfig, ClientRuntime, RpcClient, Clock, Logger],
  );

  bind(KnownServersCheck).toResolvedValue((client: ClientRuntime) => new KnownServersCheck(client), [ClientRuntime]);
  bind(HealthCheck).toService(KnownServersCheck);
  bind(HealthCheck).toResolvedValue((client: ClientRuntime) => new RegionCheck(client), [ClientRuntime]);
  bind(ClientMetrics).toResolvedValue(
    ({ telemetry }: AgentConfig, client: ClientRuntime) => new ClientMetrics(telemetry, client),
    [AgentConfig, ClientRuntime],
  );
  bind(MetricSource).toService(ClientMetrics);
  bind(ClientStats).toResolvedValue((client: ClientRuntime) => new ClientStats(client), [ClientRuntime]);
  bind(StatsSection).toService(ClientStats);
});

/** `undefined` if the configuration names none. */
const coresOf = (text: string): readonly number[] | undefined => (text === '' ? undefined : parseCores(text));

const reservedOf = ({ client: { reserved } }: AgentConfig): ReservedResources => {
  const cores = coresOf(reserved.cores);
  return {
    cpuShares: reserved.cpu,
    ...(cores === undefined ? {} : { cores }),
    memoryMb: reserved.memory,
    diskMb: reserved.disk,
    ports: reserved.reservedPorts,
  };
};

const bridgeOf = ({ client }: AgentConfig) => ({
  name: client.bridgeNetworkName,
  subnet: client.bridgeNetworkSubnet,
  hairpinMode: client.bridgeNetworkHairpinMode,
  bindsEveryAddress: client.bindWildcardDefaultHostNetwork,
});

const volumesFolderOf = ({ client, dataDir }: AgentConfig): { readonly volumesFolder?: string } => {
  const folder = client.hostVolumesDir || (dataDir === '' ? '' : join(dataDir, 'host_volumes'));
  return folder === '' ? {} : { volumesFolder: folder };
};

/** In JSON, a block may be a list of objects. */
const blockOf = (config: unknown): Readonly<Record<string, unknown>> =>
  Object.assign({}, ...[config].flat()) as Record<string, unknown>;
