import type { AgentHost } from '@steppe/agent';
import { loadAgentConfig } from '@steppe/config';
import { eventually, ownLoopbackHost } from '@steppe/testing';
import { join } from 'node:path';
import { ANY_NODE, locationConfig } from './agent-config.js';
import type { Cluster } from './cluster.js';
import { startEmbeddedAgent, type EmbeddedAgent } from './embedded-agent.js';
import { ObservedClock } from './observed-clock.js';
import type { App } from './programs.js';
import { realTasksModule } from './real-tasks.js';

export interface StartOptions {
  /** Default: `server`. */
  readonly app?: App;
  /** The same host means the same data directory. Default: a new one. */
  readonly host?: string;
  readonly clock?: ObservedClock;
  readonly machine?: Partial<AgentHost>;
}

export interface ConfiguredAgent extends EmbeddedAgent {
  readonly host: string;
  readonly dataDir: string;
  readonly clock: ObservedClock;
  /** Sends a `PUT` if there is a body. */
  readonly ask: (path: string, body?: object, token?: string) => Promise<{ status: number; text: string }>;
  /** Like `ask`, for a request that must succeed. */
  readonly json: <T>(path: string, body?: object, token?: string) => Promise<T>;
}

export const SERVER_ROLE =
  'server { enabled = true bootstrap_expect = 1 num_schedulers = 1 state { engine = "memory" } }';
const CLIENT = `client {
  enabled = true
  network_interface = "lo"
  cpu_total_compute = 4000
  options { "driver.allowlist" = "raw_exec" "alloc_dir.mounts" = "false" }
}`;

/** Starts a server that leads its region. */
export async function embedServer(cluster: Cluster, text: string, options?: StartOptions): Promise<ConfiguredAgent> {
  const started = await embedAgent(cluster, [SERVER_ROLE, ANY_NODE, text], options);
  await eventually(async () => {
    if (!(await started.json<string>('/v1/status/leader'))) throw new Error('no leader');
  });
  return started;
}

/** Starts a server with the client role. */
export const embedSingleNode = (cluster: Cluster, text: string, options?: StartOptions): Promise<ConfiguredAgent> =>
  embedServer(cluster, `${CLIENT}\n${text}`, options);

/** Starts the worker app. */
export const embedWorker = (cluster: Cluster, text: string, options?: StartOptions): Promise<ConfiguredAgent> =>
  embedAgent(cluster, [CLIENT, text], { ...options, app: 'worker' });

/** Starts an agent in this process, from the texts of its configuration files. It stops with the cluster. */
export async function embedAgent(
  cluster: Cluster,
  texts: readonly string[],
  { app = 'server', host = ownLoopbackHost(), clock = new ObservedClock(), machine = {} }: StartOptions = {},
): Promise<ConfiguredAgent> {
  const dataDir = join(cluster.directory, host);
  const all = [locationConfig({ name: host, host, dataDir }), ...texts];
  const files = { isFolder: () => false, listFiles: () => [], readFile: (path: string) => all[Number(path)] ?? '' };
  const flags = { config: all.map((_, i) => `${i}`) };
  const { config } = loadAgentConfig({ flags, environment: {} }, { files, interfaces: () => [], cpuCount: 2 });
  const modules = config.client.enabled ? [realTasksModule] : [];
  const embedded = await startEmbeddedAgent({ app, config, clock, modules, machine });
  cluster.onStop(() => embedded.agent.stop());
  const ask: ConfiguredAgent['ask'] = async (path, body, token = '') => {
    const init = body === undefined ? {} : { method: 'PUT', body: JSON.stringify(body) };
    const headers = { 'X-Nomad-Token': token, Connection: 'close' };
    const response = await fetch(`http://${host}:4646${path}`, { ...init, headers });
    return { status: response.status, text: await response.text() };
  };
  const json = async <T>(path: string, body?: object, token?: string): Promise<T> => {
    const { status, text } = await ask(path, body, token);
    if (status !== 200) throw new Error(`${path}: ${status} ${text}`);
    return JSON.parse(text || 'null') as T;
  };
  return { ...embedded, host, dataDir, clock, ask, json };
}
