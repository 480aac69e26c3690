import type { TaskExit } from '@steppe/client';
import type { ContainerDriver } from '../container-driver.js';
import { createContainerDriver, type ContainerDriverSettings, type ContainerRuntimeDeps } from '../docker-driver.js';
import { podmanSocket } from '../engine/default-socket.js';
import type { Container } from '../engine/engine.js';
import { isRootless } from '../fingerprint/engine-abilities.js';
import type { EngineFacts, HealthTexts } from '../fingerprint/engine-health.js';
import { isolationAttributes, readIsolationSettings } from '../settings/isolation-settings.js';
import { blockOf, pluginInvalid, readPluginSettings, type PluginSettings } from '../settings/plugin-settings.js';
import { SettingsReader } from '../settings/settings-reader.js';
import { durationMs } from '../settings/task-settings.js';
import { logsOf, readPodmanTaskSettings } from './podman-task-settings.js';

const PLUGIN = 'podman';
const TEXTS: HealthTexts = {
  healthy: 'All Podman sockets are responding.',
  unreachable: 'Cannot connect to any Podman socket',
  invalid: 'Cannot connect to any Podman socket',
};

/** Creates the driver `podman`. @throws PLUGIN_CONFIG_INVALID */
export function podmanDriver(
  { config, environment, stateFolder }: ContainerDriverSettings,
  deps: ContainerRuntimeDeps,
): ContainerDriver {
  const { plugin, dnsServers, timeoutMs } = readPodmanPlugin(config);
  return createContainerDriver(
    {
      name: PLUGIN,
      plugin,
      readSettings: (settings, { allocId }) => readPodmanTaskSettings(settings, { allocId, dnsServers }),
      exitOf: podmanExit,
    },
    {
      endpoint: plugin,
      environment,
      stateFolder,
      // The variable of podman's own client.
      engineVariables: { DOCKER_HOST: environment['CONTAINER_HOST'] },
      defaultSocket: podmanSocket,
      texts: TEXTS,
      attributesOf: (facts) => attributesOf(facts, plugin),
      ...(timeoutMs === undefined ? {} : { timeoutMs }),
    },
    deps,
  );
}

/** Translates the plugin's settings into those of the `docker` driver. */
export function readPodmanPlugin(config: unknown) {
  const reader = new SettingsReader(blockOf(config));
  const socket = reader.text('socket_path');
  const timeout = reader.text('client_http_timeout');
  // Accepted without effect: a container that ended without the agent counts as ended.
  reader.flag('recover_stopped');
  // Differs from Nomad, whose driver allows privileged containers and host mounts for every job.
  const isPrivileged = reader.flag('allow_privileged');
  const lists = ['allow_caps', 'allow_devices'].filter((name) => reader.has(name));
  const plugin = {
    ...readPluginSettings({
      allow_privileged: isPrivileged,
      ...(isPrivileged ? { allow_caps: ['all'] } : {}),
      ...Object.fromEntries(lists.map((name) => [name, reader.texts(name)])),
      allowed_modes: { ipc: PRIVATE_IPC, userns: PRIVATE_USERS },
      gc: { image: false },
      infra_image: reader.text('infra_image'),
    }),
    ...readIsolationSettings(reader),
    endpoint: socket.startsWith('/') ? `unix://${socket}` : socket,
    volumes: reader.block('volumes', (block) => ({
      enabled: block.flag('enabled'),
      selinuxLabel: block.text('selinuxlabel'),
    })),
    labelsHostVolumes: true,
    auth: reader.block('auth', (block) => ({ config: block.text('config'), helper: block.text('helper') })),
    extraLabels: reader.texts('extra_labels'),
    disableLogCollection: reader.flag('disable_log_collection'),
    logging: reader.block('logging', logsOf),
  };
  const keepsContainers = reader.block('gc', (block) => !block.flag('container', true));
  const dnsServers = reader.texts('dns_servers');
  const timeoutMs = timeout === '' ? undefined : durationMs(timeout);
  const [problem] = [
    ...reader.problems(),
    ...(timeout !== '' && timeoutMs === undefined ? [`invalid client_http_timeout ${JSON.stringify(timeout)}`] : []),
  ];
  if (problem !== undefined) throw pluginInvalid(PLUGIN, problem);
  return { plugin: { ...plugin, gc: { ...plugin.gc, container: !keepsContainers } }, dnsServers, timeoutMs };
}

/** Modes that share nothing with the node or with other containers. */
const PRIVATE_IPC = ['private', 'shareable', 'none'];
const PRIVATE_USERS = ['auto*', 'keep-id*', 'nomap'];

const podmanExit = ({ exitCode, oomKilled }: Container): TaskExit => ({
  exitCode,
  signal: 0,
  oomKilled,
  reason: oomKilled ? 'Podman container killed by OOM killer' : '',
});

function attributesOf({ version, info }: EngineFacts, plugin: PluginSettings): Readonly<Record<string, string>> {
  const found = {
    version: version?.Version ?? '',
    rootless: `${isRootless(info)}`,
    cgroupVersion: (info?.CgroupVersion ?? '').replace(/^(?=\d)/, 'v'),
    health: 'healthy',
    ociRuntime: info?.DefaultRuntime ?? '',
    ...isolationAttributes(plugin),
  };
  const known = Object.entries(found).filter(([, value]) => value !== '');
  return Object.fromEntries(known.map(([name, value]) => [`driver.podman.${name}`, value]));
}
