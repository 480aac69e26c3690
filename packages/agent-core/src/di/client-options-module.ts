import { Clock, provide, Random } from '@steppe/runtime/di';
import { parseCores, unbracketHost } from '@steppe/values/internal';
import { ContainerModule } from 'inversify';
import type { CniOptions } from '@steppe/client';
import { execOptions, JavaOptions, javaOptions, nodeDriverOptions, ServerFinder } from '@steppe/client/internal';
import {
  ClientRuntimeOptions,
  ExecOptions,
  FingerprintOptions,
  NodeDriverOptions,
  RawExecOptions,
} from '@steppe/client/di';
import { AgentConfig } from '@steppe/config/di';
import { isJoinQuery, redactJoinEntry } from '@steppe/config/internal';
import type { ReservedResources } from '@steppe/domain';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { offersUnconfinedTasks, pluginBlock, rawExecOptionsOf } from '../client/driver-options.js';
import { clientDir } from '../identity/create-identity.js';
import { privatePaths } from '../host/private-paths.js';
import { BUILD } from '../identity/build.js';
import { JoinResolver } from '../join/join-resolver.js';
import { QueryFinder } from '../join/query-finder.js';
import { AgentAddresses, AgentHost, AgentIdentity } from './tokens.js';

/** Behind NAT, no interface has the advertised address, but one has the bound one. */
function ownAddressesOf({ client, advertise, bindAddr }: AgentConfig): readonly string[] {
  // An agent that listens everywhere may have guessed the address that it advertises, such as that of a container bridge.
  const isChosen = client.networkInterface !== '' || !['0.0.0.0', '::'].includes(bindAddr);
  const isOwn = (client.options['network.own_address'] ?? `${isChosen}`) !== 'false';
  return isOwn ? [unbracketHost(advertise.http.replace(/:\d+$/, '')), bindAddr] : [];
}

function prefersIpv6(config: AgentConfig): boolean {
  const family = config.client.preferredAddressFamily.toLowerCase();
  return family === '' ? ownAddressesOf(config)[0]?.includes(':') === true : family === 'ipv6';
}

/** Translates the configuration into the options of the client's packages. */
export const clientOptionsModule = new ContainerModule(({ bind }) => {
  provide(bind(FingerprintOptions), { config: AgentConfig, addresses: AgentAddresses }, ({ config, addresses }) => ({
    cpuTotalCompute: config.client.cpuTotalCompute,
    usableCores: coresOf(config.client.reservableCores),
    reserved: reservedOf(config),
    memoryTotalMb: config.client.memoryTotalMb,
    storageFolder: config.client.allocDir || config.dataDir || tmpdir(),
    networkInterface: config.client.networkInterface,
    prefersIpv6: prefersIpv6(config),
    ownAddresses: ownAddressesOf(config),
    networkSpeed: config.client.networkSpeed,
    hostNetworks: config.client.hostNetwork,
    bridge: bridgeOf(config),
    cni: cniOf(config),
    diskTotalMb: config.client.diskTotalMb,
    diskFreeMb: config.client.diskFreeMb,
    version: BUILD.fullVersion,
    serviceDiscovery: config.client.nomadServiceDiscovery ?? true,
    httpAddress: addresses.http,
    outerAddress: config.advertise.outer,
  }));
  provide(
    bind(ClientRuntimeOptions),
    { config: AgentConfig, identity: AgentIdentity, addresses: AgentAddresses, host: AgentHost },
    ({ config, identity, addresses, host }) => {
      const { client, tls, devMode } = config;
      const stateDirectory = clientDir(config);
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
        ...(stateDirectory === undefined ? {} : { stateFolder: stateDirectory }),
        ...(config.dataDir === '' ? {} : { dataFolder: config.dataDir }),
        // An agent with both roles uses its own server first.
        seeds: () => [
          ...(identity.roles.server ? [addresses.rpc] : []),
          ...client.servers.filter((entry) => !isJoinQuery(entry)),
          ...client.serverJoin.retryJoin.filter((entry) => !isJoinQuery(entry)),
        ],
        seedQueries: client.serverJoin.retryJoin.filter(isJoinQuery).map(redactJoinEntry),
        devMode,
        introToken: client.introToken,
        ...(client.allocDir === '' ? {} : { allocFolder: client.allocDir }),
        ...volumesDirOf(config),
        ...(client.cgroupParent === '' ? {} : { cgroupParent: client.cgroupParent }),
        pidsLimits: { task: client.taskPidsLimit, total: client.totalPidsLimit },
        lists: client.options,
        maxKillTimeoutMs: client.maxKillTimeoutMs,
        prefetchImages: client.prefetchImages,
        maxAllocs: client.gcMaxAllocs,
        rollingRestart: {
          enabled: client.rollingRestart.enabled ?? true,
          unreachableTimeoutMs: client.rollingRestart.unreachableTimeoutMs,
        },
        diskPressure: client.diskPressure,
        garbage: {
          intervalMs: client.gcIntervalMs,
          maxDiskPercent: client.gcDiskUsageThreshold,
          maxInodePercent: client.gcInodeUsageThreshold,
        },
        environment: host.environment,
        bridge: bridgeOf(config),
        cni: cniOf(config),
      };
    },
  );
  provide(
    bind(ServerFinder),
    { config: AgentConfig, resolver: JoinResolver, clock: Clock, random: Random },
    ({ config, ...deps }) => {
      const queries = config.client.serverJoin.retryJoin.filter(isJoinQuery);
      return queries.length === 0 ? undefined : new QueryFinder(queries, deps);
    },
  );
  provide(bind(RawExecOptions), { config: AgentConfig }, ({ config }) => rawExecOptionsOf(config));
  provide(bind(NodeDriverOptions), { config: AgentConfig, rawExec: RawExecOptions }, ({ config, rawExec }) =>
    nodeDriverOptions(pluginBlock(config, 'node'), offersUnconfinedTasks(config, rawExec)),
  );
  provide(bind(JavaOptions), { config: AgentConfig, exec: ExecOptions }, ({ config, exec }) =>
    javaOptions(pluginBlock(config, 'java'), exec),
  );
  provide(bind(ExecOptions), { config: AgentConfig }, ({ config }) => ({
    ...execOptions(pluginBlock(config, 'exec')),
    chrootEnv: Object.keys(config.client.chrootEnv).length === 0 ? undefined : config.client.chrootEnv,
    hiddenPaths: privatePaths(config),
  }));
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

const cniOf = ({ client }: AgentConfig): CniOptions => ({
  path: client.cniPath || '/opt/cni/bin',
  configDir: client.cniConfigDir || '/opt/cni/config',
});

const volumesDirOf = ({ client, dataDir }: AgentConfig): { readonly volumesFolder?: string } => {
  const directory = client.hostVolumesDir || (dataDir === '' ? '' : join(dataDir, 'host_volumes'));
  return directory === '' ? {} : { volumesFolder: directory };
};
