import type { AllocContext, TaskStart } from '@steppe/client';
import { resolverText } from '@steppe/client/internal';
import { recordsDirectory } from '@steppe/client/files';
import { compareBytes } from '@steppe/values';
import { dirname, join } from 'node:path';
import { startRefused } from '../errors.js';
import type { PluginSettings } from '../settings/plugin-settings.js';
import type { TaskSettings } from '../settings/task-settings.js';
import { capabilities } from './capabilities.js';
import { enforceableLimits } from './enforceable-limits.js';
import {
  bindMount,
  binds,
  devices,
  groupVolumes,
  mounts,
  requireFewMounts,
  withoutSeparators,
  type FileContext,
} from './files.js';
import { requireHostAccess } from './host-access.js';
import { ignoredSettings } from './ignored-settings.js';
import { requireIsolation } from './isolation.js';
import { taskLabels } from './labels.js';
import { cpuLimits, memoryLimits, pidsLimit, ulimits, type Machine } from './limits.js';
import { logConfig } from './log-config.js';
import { hostsFile } from './name-files.js';
import { checkedServers, containerNetwork, type ContainerNetwork } from './network.js';
import { namespaceModes, securityOptions } from './security.js';

export interface ContainerRequestInput {
  readonly task: TaskStart;
  readonly surroundings: AllocContext;
  readonly settings: TaskSettings;
  readonly plugin: PluginSettings;
  readonly machine: Machine;
  readonly sources: FileContext['sources'];
}

/** A request to create a container, and the files that it mounts. */
export interface ContainerRequest {
  /** Body of the engine's `create` call. */
  readonly body: object;
  /** Content of files to write to the task's records first, by name. */
  readonly files: Readonly<Record<string, string>>;
  readonly network: ContainerNetwork;
  /** Problems that do not prevent the start. */
  readonly warnings: readonly string[];
}

/** Translates a task into a request to the engine. @throws DRIVER_START_REFUSED if the task may not run like this */
export function containerRequest(input: ContainerRequestInput): ContainerRequest {
  const { task, surroundings, settings, plugin, sources } = input;
  const { taskFolder } = task;
  // A private copy of the node's mounts keeps CSI volumes busy. Docker avoids that by itself for a mount of `/`.
  const followed = input.machine.isPodman ? agentPaths(surroundings) : [];
  const files: FileContext = { taskFolder, folders: surroundings.folders, volumes: plugin.volumes, sources, followed };
  assertAllowed(settings, plugin);
  requireHostAccess(settings, plugin);
  requireIsolation(settings, plugin, task.allocId);
  requireFewMounts(settings.volumes.length + settings.mounts.length + surroundings.mounts.length);
  const network = containerNetwork(settings, surroundings);
  const names = nameSettings(input, network);
  const { add, drop } = capabilities({ add: settings.capAdd, drop: settings.capDrop }, plugin.allowCaps);
  const { type, config } = logConfig(settings, plugin, input.machine);
  const volumes = groupVolumes(surroundings.mounts, {
    canLabel: plugin.labelsHostVolumes,
    isPrivileged: settings.privileged,
  });
  const { limits, warnings } = limitsOf(input);
  const hostConfig = {
    Binds: [...binds(settings, files), ...volumes.binds],
    Mounts: withoutSeparators([...mounts(settings.mounts, files), ...volumes.mounts, ...names.mounts], files),
    Tmpfs: settings.tmpfs,
    VolumeDriver: settings.volumeDriver,
    ReadonlyRootfs: settings.readonlyRootfs,
    StorageOpt: settings.storageOpt,
    ShmSize: settings.shmSize,
    Devices: devices([...settings.devices, ...volumes.devices]),
    NetworkMode: network.mode,
    PortBindings: network.ports.bindings,
    ...names.hostConfig,
    Privileged: settings.privileged,
    CapAdd: add,
    CapDrop: drop,
    ...namespaceModes(settings, plugin),
    SecurityOpt: securityOptions(settings.securityOpt, taskFolder),
    Sysctls: settings.sysctl,
    Ulimits: ulimits(settings.ulimit),
    GroupAdd: settings.groupAdd,
    Runtime: settings.runtime,
    CgroupnsMode: settings.cgroupns,
    ...limits,
    LogConfig: { Type: type, Config: config },
    ...(settings.init ? { Init: true } : {}),
  };
  return {
    body: withoutEmpty({
      Image: settings.image,
      Cmd: commandOf(settings),
      Entrypoint: settings.entrypoint,
      WorkingDir: settings.workDir,
      // Engines reject a host name for containers that use another one's network.
      Hostname: network.isOfGroup ? '' : settings.hostname,
      Tty: settings.tty,
      OpenStdin: settings.interactive,
      User: task.user,
      Env: environmentOf(input),
      Labels: { ...settings.labels, ...taskLabels({ ...task, origin: surroundings.origin }, plugin.extraLabels) },
      ExposedPorts: network.ports.exposed,
      NetworkingConfig: network.networkingConfig,
      ...(settings.healthchecks.disable ? { Healthcheck: { Test: ['NONE'] } } : {}),
      HostConfig: withoutEmpty(hostConfig),
    }),
    files: names.files,
    network,
    warnings: [
      ...warnings,
      ...names.warnings,
      ...ignoredSettings(settings, { isOfGroup: network.isOfGroup, hasDns: surroundings.dns !== undefined }),
    ],
  };
}

/** The directory of all allocations, which is usually beside that for CSI, and the directory in which a plugin mounts. */
const agentPaths = ({ folders, mounts: volumes }: AllocContext): readonly string[] => [
  dirname(folders.allocation),
  ...volumes.flatMap(({ source, propagation }) => (propagation === 'bidirectional' ? source : [])),
];

function limitsOf({ task: { resources }, surroundings: { cores }, settings, plugin, machine }: ContainerRequestInput) {
  const cpu = cpuLimits({ resources, cores }, settings, machine);
  const pids = pidsLimit(settings.pidsLimit, plugin.pidsLimit);
  const asked = {
    ...cpu.limits,
    ...memoryLimits(resources, settings, machine),
    ...(settings.memoryReservation > 0 ? { MemoryReservation: settings.memoryReservation } : {}),
    ...(settings.memorySwap > 0 ? { MemorySwap: settings.memorySwap } : {}),
    ...(settings.memorySwappiness === undefined ? {} : { MemorySwappiness: settings.memorySwappiness }),
    PidsLimit: pids.limit,
    OomScoreAdj: settings.oomScoreAdj ?? plugin.oomScoreAdj,
  };
  const { limits, warnings } = enforceableLimits(asked, machine);
  return {
    limits,
    warnings: [
      ...(machine.lacks.includes('quota') ? [] : cpu.warnings),
      ...(machine.lacks.includes('pids') ? [] : pids.warnings),
      ...warnings,
    ],
  };
}

function assertAllowed(settings: TaskSettings, plugin: PluginSettings): void {
  const { isolation, privileged, runtime } = settings;
  if (isolation !== '') {
    const mode = JSON.stringify(isolation);
    throw startRefused(
      `Failed to create container configuration, cannot use isolation mode ${mode} on ${process.platform}`,
    );
  }
  if (privileged && !plugin.allowPrivileged) {
    throw startRefused('Docker privileged mode is disabled on this Nomad agent');
  }
  if (runtime !== '' && !plugin.allowRuntimes.includes(runtime)) {
    throw startRefused(`requested runtime ${JSON.stringify(runtime)} is not allowed`);
  }
}

/** The command and its arguments. Without a command, the entrypoint of the image gets the arguments. */
function commandOf({ command, args }: TaskSettings): readonly string[] {
  if (command === '') return args;
  if (command.trim() === '') throw startRefused(`command empty: ${JSON.stringify(command)}`);
  if (command.trim() !== command) throw startRefused(`command contains extra white space: ${JSON.stringify(command)}`);
  return [command, ...args];
}

function environmentOf({ task, settings }: ContainerRequestInput): readonly string[] {
  const mapped = Object.entries(settings.portMap).map(([label, port]) => [
    `NOMAD_PORT_${label.replace(/[^A-Za-z0-9_.]/g, '_')}`,
    port,
  ]);
  const variables: Readonly<Record<string, string>> = { ...task.env, ...Object.fromEntries(mapped) };
  return Object.entries(variables)
    .map(([name, value]) => `${name}=${value}`)
    .toSorted(compareBytes);
}

/** How the container resolves names: with files that it mounts, or with settings of the engine. */
function nameSettings({ task, surroundings, settings }: ContainerRequestInput, { isOfGroup, mode }: ContainerNetwork) {
  const { network } = surroundings;
  // Other networks keep the engine's resolver, which knows the names of their containers.
  const agentDns = isOfGroup || ['default', 'bridge', 'host'].includes(mode) ? surroundings.agentDns : undefined;
  const dns =
    isOfGroup || surroundings.dns !== undefined
      ? (agentDns ?? surroundings.dns ?? surroundings.fallbackDns)
      : undefined;
  const files: Record<string, string> = {};
  const mounted: object[] = [];
  const records = recordsDirectory(task.taskFolder);
  if (isOfGroup && network !== undefined) {
    files['hosts'] = hostsFile(network, settings.extraHosts);
    mounted.push(bindMount(join(records, 'hosts'), '/etc/hosts', { readOnly: false }));
  }
  if (dns !== undefined) {
    files['resolv.conf'] = resolverText(dns);
    mounted.push(bindMount(join(records, 'resolv.conf'), '/etc/resolv.conf', { readOnly: true }));
  }
  const { valid, invalid } = checkedServers(settings.dnsServers);
  const servers = valid.length > 0 ? valid : (agentDns?.servers ?? []);
  const usesEngine = dns === undefined && !isOfGroup;
  return {
    files,
    mounts: mounted,
    hostConfig: {
      ...(usesEngine ? { Dns: servers, DnsSearch: settings.dnsSearchDomains, DnsOptions: settings.dnsOptions } : {}),
      // Engines reject extra hosts in a network that belongs to another container.
      ExtraHosts: isOfGroup ? [] : settings.extraHosts,
    },
    warnings: invalid.map((server) => `dns_servers: ignoring ${JSON.stringify(server)}, which is not an IP address`),
  };
}

/** Leaves out values that mean the engine's default. */
const withoutEmpty = (body: object): object =>
  Object.fromEntries(Object.entries(body).filter(([name, value]) => name === 'MemorySwappiness' || !isEmpty(value)));

const isEmpty = (value: unknown): boolean =>
  value === undefined ||
  value === '' ||
  value === false ||
  value === 0 ||
  (typeof value === 'object' && (value === null || Object.keys(value).length === 0));
