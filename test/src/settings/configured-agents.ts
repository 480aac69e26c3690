import type { Agent, AgentHost } from '@steppe/agent';
import { nodeHost } from '@steppe/agent';
import { loadAgentConfig } from '@steppe/config';
import { Clock, Logger, Startable } from '@steppe/runtime/di';
import { createServerAgent } from '@steppe/server';
import { StateStore } from '@steppe/state/di';
import { eventually, ownLoopbackHost, removeDirectory } from '@steppe/testing';
import { createWorkerAgent } from '@steppe/worker';
import { ContainerModule } from 'inversify';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { realTasksModule } from '../api/running-job.js';
import { killTasksIn } from '../e2e/kill-tasks.js';
import { ObservedClock } from './observed-clock.js';

export interface StartOptions {
  /** The same host means the same data directory. Default: a new one. */
  readonly host?: string;
  readonly clock?: ObservedClock;
  readonly machine?: Partial<AgentHost>;
}

export interface ConfiguredAgent {
  readonly agent: Agent;
  readonly host: string;
  readonly dataDir: string;
  readonly clock: ObservedClock;
  readonly log: readonly string[];
  readonly logger: Logger;
  /** Only servers have it. */
  readonly state: () => StateStore;
  /** Sends a `PUT` if there is a body. */
  readonly ask: (path: string, body?: object, token?: string) => Promise<{ status: number; text: string }>;
  /** Like `ask`, for a request that must succeed. */
  readonly json: <T>(path: string, body?: object, token?: string) => Promise<T>;
}

export const fixture = (name: string): string =>
  fileURLToPath(new URL(`../../../packages/agent/test-fixtures/tls/${name}.pem`, import.meta.url));

export const soon = <T>(check: () => T | Promise<T>): Promise<T> => eventually(check);

export const SERVER_ROLE =
  'server { enabled = true bootstrap_expect = 1 num_schedulers = 1 state { engine = "memory" } }';
const CLIENT = `client {
  enabled = true
  network_interface = "lo"
  cpu_total_compute = 4000
  options { "driver.allowlist" = "raw_exec" "alloc_dir.mounts" = "false" }
}`;

/** Agents in this process that get their settings from the text of a configuration file. */
export class ConfiguredAgents {
  readonly directory = mkdtempSync(join(tmpdir(), 'steppe-keys-'));
  readonly #agents: Agent[] = [];

  /** Starts a server that leads its region. */
  async server(text: string, options: StartOptions = {}): Promise<ConfiguredAgent> {
    const started = await this.start([SERVER_ROLE, text], createServerAgent, options);
    await soon(async () => {
      if (!(await started.json<string>('/v1/status/leader'))) throw new Error('no leader');
    });
    return started;
  }

  /** Starts a server with the client role. */
  both(text: string, options: StartOptions = {}): Promise<ConfiguredAgent> {
    return this.server(`${CLIENT}\n${text}`, options);
  }

  /** Starts the worker app. */
  worker(text: string, options: StartOptions = {}): Promise<ConfiguredAgent> {
    return this.start([CLIENT, text], createWorkerAgent, options);
  }

  async start(
    texts: readonly string[],
    create: typeof createServerAgent | typeof createWorkerAgent = createServerAgent,
    { host = ownLoopbackHost(), clock = new ObservedClock(), machine }: StartOptions = {},
  ): Promise<ConfiguredAgent> {
    const dataDir = join(this.directory, host);
    const place = `name = "${host}" data_dir = "${dataDir}" bind_addr = "${host}"
      advertise { http = "${host}" rpc = "${host}" serf = "${host}" }`;
    const all = [place, ...texts];
    const files = { isFolder: () => false, listFiles: () => [], readFile: (path: string) => all[Number(path)] ?? '' };
    const flags = { config: all.map((_, i) => `${i}`) };
    const { config } = loadAgentConfig({ flags, environment: {} }, { files, interfaces: () => [], cpuCount: 2 });
    const log: string[] = [];
    const found: { logger?: Logger; state?: StateStore } = {};
    const module = new ContainerModule(({ bind, rebind }) => {
      rebind(Clock).toConstantValue(clock);
      bind(Startable).toDynamicValue((context) => {
        found.logger = context.get(Logger);
        if (config.server.enabled) found.state = context.get(StateStore);
        return { name: 'test', phase: 'work', start: async () => undefined, stop: async () => undefined };
      });
    });
    // Threads run compiled programs, which do not exist beside the sources.
    const { spawnParserThread: _, spawnSchedulerThread: __, ...node } = nodeHost(process, async () => config);
    const agent = create({
      config,
      host: { ...node, writeLog: (line) => void log.push(line), ...machine },
      modules: config.client.enabled ? [module, realTasksModule] : [module],
    });
    this.#agents.push(agent);
    await agent.start();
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
    const state = (): StateStore => found.state as StateStore;
    return { agent, host, dataDir, clock, log, logger: found.logger as Logger, state, ask, json };
  }

  async stopAll(): Promise<void> {
    for (const agent of this.#agents.splice(0).toReversed()) await agent.stop();
    killTasksIn(this.directory);
  }

  removeFiles(): void {
    removeDirectory(this.directory);
  }
}
