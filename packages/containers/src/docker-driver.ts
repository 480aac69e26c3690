import type { TaskExit } from '@steppe/client';
import type { Clock, Logger } from '@steppe/runtime';
import { withoutServiceVariables } from '@steppe/runtime/internal';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { ContainerDriver } from './container-driver.js';
import type { ContainerDriverOptions } from './container-driver.js';
import type { EndpointSettings } from './engine/endpoint.js';
import { engineEndpoint } from './engine/endpoint.js';
import type { Container } from './engine/engine.js';
import { Engine } from './engine/engine.js';
import { EngineClient } from './engine/engine-client.js';
import { textAt } from './engine/fields.js';
import type { EngineFacts, HealthTexts } from './fingerprint/engine-health.js';
import { bridgeAddress, EngineHealth, runtimes } from './fingerprint/engine-health.js';
import type { CredentialSources } from './images/credentials.js';
import type { PluginSettings } from './settings/plugin-settings.js';
import { readPluginSettings } from './settings/plugin-settings.js';
import { readTaskSettings } from './settings/task-settings.js';

export interface ContainerDriverSettings {
  /** The `config` block of the driver's `plugin` block; `undefined` for the defaults. */
  readonly config: unknown;
  /** The agent's environment, which may name the engine. */
  readonly environment: Readonly<Record<string, string | undefined>>;
}

export interface ContainerRuntimeDeps {
  readonly clock: Clock;
  readonly logger: Logger;
}

const DOCKER_SOCKET = 'unix:///var/run/docker.sock';
const TEXTS: HealthTexts = {
  healthy: 'Healthy',
  unreachable: 'Failed to connect to docker daemon',
  invalid: 'Failed to initialize docker client',
};

/** Creates the driver `docker`. @throws PLUGIN_CONFIG_INVALID */
export function dockerDriver(
  { config, environment }: ContainerDriverSettings,
  deps: ContainerRuntimeDeps,
): ContainerDriver {
  const plugin = readPluginSettings(config);
  return containerDriver(
    {
      name: 'docker',
      plugin,
      readSettings: (settings) => readTaskSettings('docker', settings),
      exitOf: dockerExit,
    },
    {
      endpoint: plugin,
      environment,
      fallback: DOCKER_SOCKET,
      texts: TEXTS,
      attributesOf: (facts) => attributesOf(facts, plugin),
    },
    deps,
  );
}

export interface EngineDescription {
  readonly endpoint: EndpointSettings;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly fallback: string;
  readonly texts: HealthTexts;
  readonly attributesOf: (facts: EngineFacts) => Readonly<Record<string, string>>;
  /** Timeout of calls, milliseconds; default 5 minutes. */
  readonly timeoutMs?: number;
}

/** Connects a driver to its engine. */
export function containerDriver(
  options: ContainerDriverOptions,
  { endpoint, environment, fallback, texts, attributesOf: describe, timeoutMs }: EngineDescription,
  { clock, logger }: ContainerRuntimeDeps,
): ContainerDriver {
  const findEndpoint = () =>
    engineEndpoint(endpoint, { environment, fallback, readFile: (path) => readFileSync(path) });
  const engine = new Engine(new EngineClient(findEndpoint, { clock }, timeoutMs), { clock });
  return new ContainerDriver(options, {
    engine,
    health: new EngineHealth(engine, texts, describe),
    credentials: DISK_CREDENTIALS,
    sharedCores,
    clock,
    logger: logger.named(options.name),
  });
}

function dockerExit({ exitCode, oomKilled }: Container): TaskExit {
  const failure = exitCode === 0 ? '' : `Docker container exited with non-zero exit code: ${exitCode}`;
  return { exitCode, signal: 0, oomKilled, reason: oomKilled ? 'OOM Killed' : failure };
}

function attributesOf(
  { version, info, networks }: EngineFacts,
  plugin: PluginSettings,
): Readonly<Record<string, string>> {
  const isRoot = process.getuid?.() === 0;
  const found = {
    version: textAt(version, 'Version'),
    bridge_ip: bridgeAddress(networks),
    os_type: textAt(info, 'OSType'),
    runtimes: runtimes(info),
    'privileged.enabled': plugin.allowPrivileged ? '1' : '',
    'volumes.enabled': plugin.volumes.enabled ? '1' : '',
    'pids.limit': plugin.pidsLimit > 0 ? `${plugin.pidsLimit}` : '',
    'cpuset_management.disabled': isRoot ? '' : '1',
  };
  const known = Object.entries(found).filter(([, value]) => value !== '');
  return Object.fromEntries(known.map(([name, value]) => [`driver.docker.${name}`, value]));
}

const DISK_CREDENTIALS: CredentialSources = {
  readFile: (path) => readFile(path, 'utf8'),
  run: (program, args, input) =>
    new Promise((resolve, reject) => {
      const child = execFile(program, [...args], { env: withoutServiceVariables() }, (error, stdout, stderr) => {
        if (error === null) resolve(stdout);
        else reject(new Error(`${program} with input ${JSON.stringify(input)} failed with stderr: ${stderr.trim()}`));
      });
      child.stdin?.on('error', () => undefined);
      child.stdin?.end(input);
    }),
};

/** Cores that this process may use. Containers that ask for others cannot start. */
function sharedCores(): string {
  try {
    return /^Cpus_allowed_list:\s*(\S+)$/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '';
  } catch {
    return '';
  }
}
