import type { TaskExit } from '@steppe/client';
import type { Clock, Logger } from '@steppe/runtime';
import { requireMounts } from '@steppe/runtime/internal';
import { decodeText } from '@steppe/values';
import { accessSync, constants, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ContainerDriver, type ContainerDriverOptions } from './container-driver.js';
import { dockerSocket, type SocketContext } from './engine/default-socket.js';
import { engineEndpoint, type EndpointSettings } from './engine/endpoint.js';
import { Engine, type Container } from './engine/engine.js';
import { EngineClient } from './engine/engine-client.js';
import { engineAbilities } from './fingerprint/engine-abilities.js';
import {
  bridgeAddress,
  EngineHealth,
  runtimes,
  type EngineFacts,
  type HealthTexts,
} from './fingerprint/engine-health.js';
import { createHelperRunner } from './images/helper-program.js';
import { isolationAttributes } from './settings/isolation-settings.js';
import { readPluginSettings, type PluginSettings } from './settings/plugin-settings.js';
import { readTaskSettings } from './settings/task-settings.js';
import { agentCores } from './tasks/agent-cores.js';

export interface ContainerDriverSettings {
  /** The `config` block of the driver's `plugin` block; `undefined` for the defaults. */
  readonly config: unknown;
  /** The agent's environment, which may name the engine. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** For what the driver remembers across restarts. Default: none. */
  readonly stateFolder?: string | undefined;
}

export interface ContainerRuntimeDeps {
  readonly clock: Clock;
  readonly logger: Logger;
}

const TEXTS: HealthTexts = {
  healthy: 'Healthy',
  unreachable: 'Failed to connect to docker daemon',
  invalid: 'Failed to initialize docker client',
};

/** Creates the driver `docker`. @throws PLUGIN_CONFIG_INVALID */
export function dockerDriver(
  { config, environment, stateFolder }: ContainerDriverSettings,
  deps: ContainerRuntimeDeps,
): ContainerDriver {
  const plugin = readPluginSettings(config);
  return createContainerDriver(
    {
      name: 'docker',
      plugin,
      readSettings: (settings) => readTaskSettings('docker', settings),
      exitOf: dockerExit,
    },
    {
      endpoint: plugin,
      environment,
      stateFolder,
      engineVariables: environment,
      defaultSocket: dockerSocket,
      texts: TEXTS,
      attributesOf: (facts) => attributesOf(facts, plugin),
    },
    deps,
  );
}

export interface EngineDescription extends Pick<ContainerDriverSettings, 'stateFolder'> {
  readonly endpoint: EndpointSettings;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The variables that select the engine, under the names that Docker gives them. */
  readonly engineVariables: Readonly<Record<string, string | undefined>>;
  readonly defaultSocket: (context: SocketContext) => string;
  readonly texts: HealthTexts;
  readonly attributesOf: (facts: EngineFacts) => Readonly<Record<string, string>>;
  /** Timeout of calls, milliseconds; default 5 minutes. */
  readonly timeoutMs?: number;
}

/** Connects a driver to its engine. */
export function createContainerDriver(
  options: ContainerDriverOptions,
  {
    endpoint,
    environment,
    stateFolder,
    engineVariables,
    defaultSocket,
    texts,
    attributesOf: describe,
    timeoutMs,
  }: EngineDescription,
  { clock, logger: parent }: ContainerRuntimeDeps,
): ContainerDriver {
  const logger = parent.named(options.name);
  const findEndpoint = (answered?: string) =>
    engineEndpoint(endpoint, {
      environment: engineVariables,
      fallback: answered ?? defaultSocket({ uid: process.getuid?.() ?? 0, environment, access: checkSocketAccess }),
      readFile: (path) => readFileSync(path),
    });
  const engine = new Engine(new EngineClient(findEndpoint, { clock }, timeoutMs), { clock });
  const isConfigured = endpoint.endpoint !== '';
  return new ContainerDriver(options, {
    engine,
    health: new EngineHealth({ texts, attributesOf: describe, isConfigured }, { engine, logger }),
    credentials: {
      readFile: (path) => requireMounts(path).then(async () => decodeText(await readFile(path), { name: path })),
      run: createHelperRunner({ environment, clock }),
    },
    pullsFile: stateFolder === undefined ? undefined : join(stateFolder, `${options.name}-images.json`),
    sharedCores: readSharedCores,
    clock,
    logger,
  });
}

function dockerExit({ exitCode, oomKilled }: Container): TaskExit {
  const failure = exitCode === 0 ? '' : `Docker container exited with non-zero exit code: ${exitCode}`;
  return { exitCode, signal: 0, oomKilled, reason: oomKilled ? 'OOM Killed' : failure };
}

function attributesOf(
  { version, info, networks, podmanInfo }: EngineFacts,
  plugin: PluginSettings,
): Readonly<Record<string, string>> {
  const hasCpusets = process.getuid?.() === 0 && !engineAbilities(info, podmanInfo).lacks.includes('cpuset');
  const found = {
    version: version?.Version ?? '',
    bridge_ip: bridgeAddress(networks),
    os_type: info?.OSType ?? '',
    runtimes: runtimes(info),
    'privileged.enabled': plugin.allowPrivileged ? '1' : '',
    'volumes.enabled': plugin.volumes.enabled ? '1' : '',
    ...isolationAttributes(plugin),
    'cpuset_management.disabled': hasCpusets ? '' : '1',
  };
  const known = Object.entries(found).filter(([, value]) => value !== '');
  return Object.fromEntries(known.map(([name, value]) => [`driver.docker.${name}`, value]));
}

function checkSocketAccess(path: string): ReturnType<SocketContext['access']> {
  try {
    accessSync(path, constants.W_OK);
    return 'allowed';
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES' ? 'denied' : 'missing';
  }
}

/** Confines containers like the agent, unless it is not root and so leaves cpusets alone. */
function readSharedCores(): string {
  if (process.getuid?.() !== 0) return '';
  try {
    return agentCores(
      readFileSync('/proc/self/status', 'utf8'),
      readFileSync('/sys/devices/system/cpu/online', 'utf8'),
    );
  } catch {
    return '';
  }
}
