import { createTempDirectory, deferCleanup, killProcessesIn } from '@steppe/testing';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ANY_NODE, serverConfig, workerConfig, type ServerSettings, type WorkerSettings } from './agent-config.js';
import { BuiltAgent, type AgentOptions, type LaunchOptions } from './built-agent.js';

export interface ClusterOptions {
  /** Default: a new temporary directory. Every process that uses it is killed with the cluster. */
  readonly directory?: string;
  /** Options for all built agents. Their own `config` is added to this one; their other options take precedence. */
  readonly defaults?: LaunchOptions;
  /** Whether built agents have ACLs, which `start` bootstraps. Their workers need no introduction. */
  readonly hasAcl?: boolean;
}

/** The agents of a test or benchmark, with their files. No process of theirs outlasts the test file, even if a hook fails. */
export class Cluster {
  readonly directory: string;
  readonly #options: ClusterOptions;
  readonly #agents: BuiltAgent[] = [];
  readonly #cleanups: (() => unknown)[] = [];

  constructor(options: ClusterOptions = {}) {
    this.directory = options.directory ?? createTempDirectory();
    this.#options = options;
    deferCleanup(() => killProcessesIn(this.directory));
  }

  /** The built agents that have been started and not stopped. */
  get running(): readonly BuiltAgent[] {
    return this.#agents.filter(({ isStarted }) => isStarted);
  }

  /** The agent that was last added with this name. */
  agent(name: string): BuiltAgent {
    const agent = this.#agents.findLast((each) => each.name === name);
    if (agent === undefined) throw new Error(`the cluster has no agent ${name}`);
    return agent;
  }

  /** Adds an agent without starting it. */
  add(options: AgentOptions = {}): BuiltAgent {
    const { defaults, hasAcl = false } = this.#options;
    const acl = hasAcl ? `acl { enabled = true } ${ANY_NODE}` : '';
    const config = [acl, defaults?.config, options.config].join('\n').trim();
    const agent = new BuiltAgent(this.directory, { ...defaults, ...options, ...(config !== '' && { config }) });
    this.#agents.push(agent);
    return agent;
  }

  /** Adds a server with encrypted gossip and RPC. */
  addServer(options: AgentOptions & ServerSettings): BuiltAgent {
    return this.add({ ...options, config: [serverConfig(options), options.config].join('\n') });
  }

  /** Adds a `steppe-worker` for the servers of `addServer`. */
  addWorker(options: AgentOptions & WorkerSettings): BuiltAgent {
    return this.add({ ...options, app: 'worker', config: [workerConfig(options), options.config].join('\n') });
  }

  /** Starts all agents. Resolves when there is a leader, all have the management token, and the workers are ready. */
  async start(): Promise<void> {
    const servers = this.#agents.filter(({ app }) => app === 'server');
    const workers = this.#agents.filter(({ app }) => app === 'worker');
    const [first] = await Promise.all(servers.map((server) => server.start()));
    if (first === undefined) throw new Error('the cluster has no server');
    await first.waitForLeader();
    if (this.#options.hasAcl === true) await first.bootstrapAcl();
    for (const agent of this.#agents) agent.token = first.token;
    await Promise.all(workers.map((worker) => worker.start()));
    if (workers.length > 0) await first.waitForNodes(workers.length);
  }

  /** Writes a file below the directory. @returns its path */
  write(name: string, text: string): string {
    const path = join(this.directory, name);
    // Agents refuse extensions that others can write, so the modes must not depend on a generous umask.
    mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
    writeFileSync(path, text, { mode: 0o644 });
    return path;
  }

  /** Registers a function that the next `stop` runs after the built agents have ended. The latest runs first. */
  onStop(cleanup: () => unknown): void {
    this.#cleanups.unshift(cleanup);
  }

  /** Ends the agents and everything that they have started. The files stay, so agents can start again on their data. */
  async stop(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    try {
      // A development agent has its tasks outside the directory, and removes them when it shuts down.
      await Promise.all(this.#agents.map((agent) => agent.stop(agent.isDev ? 'SIGINT' : signal)));
      for (const cleanup of this.#cleanups.splice(0)) await cleanup();
    } finally {
      killProcessesIn(this.directory);
    }
  }
}

/** Starts `steppe agent -dev` in a cluster of its own. */
export const startBuiltAgent = (...flags: readonly string[]): Promise<BuiltAgent> =>
  new Cluster().add({ isDev: true, flags }).start();
