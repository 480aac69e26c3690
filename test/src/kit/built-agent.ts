import { killProcessesIn, ownLoopbackHost, type Program, type ProgramOptions } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { locationConfig } from './agent-config.js';
import { ApiClient } from './api-client.js';
import { bundlePath, killWithDescendants, runProgram, type App } from './programs.js';

const preload = (name: string): string =>
  `--require=${fileURLToPath(new URL(`../../../tooling/jest/${name}.cjs`, import.meta.url))}`;
const QUICK_START_OF_NODE_20 = [
  // Tests use an agent too briefly for optimized code to pay off.
  '--interrupt-budget=500000',
  // With a random seed, a third of the agents crash after V8 has read their saved code.
  '--hash-seed=7',
  // V8 can also damage its heap if it reads saved code while another thread sweeps.
  '--no-concurrent-sweeping',
  '--expose-internals',
  '--disable-warning=internal/test/binding',
  preload('program-cache'),
];

/** Servers that start one after another get different keys. */
let serverStarts = 0;

/** What can differ between two starts of an agent. */
export interface LaunchOptions extends ProgramOptions {
  /** HCL, in addition to the name, addresses and data directory. */
  readonly config?: string;
  readonly flags?: readonly string[];
  /** Another build of the app; or Nomad, with an empty `runner`. */
  readonly executable?: string;
}

export interface AgentOptions extends LaunchOptions {
  /** Agents with the same name share their files. Without a name, the host takes its place in paths. */
  readonly name?: string;
  /** Default: a loopback address of its own. */
  readonly host?: string;
  /** Default: `server`. */
  readonly app?: App;
  /** Whether it runs with `-dev` instead of a data directory. */
  readonly isDev?: boolean;
  /** The certificate of its CA as PEM, if `config` enables HTTPS. */
  readonly ca?: string;
}

/** An agent that runs as a process of its own, and can be restarted on its data. `Cluster.add` creates it. */
export class BuiltAgent extends ApiClient {
  readonly name: string;
  readonly host: string;
  readonly app: App;
  readonly isDev: boolean;
  readonly dataDir: string;
  readonly configFile: string;
  readonly #options: AgentOptions;
  #program: Program | undefined;
  #isStopping = false;

  constructor(directory: string, options: AgentOptions) {
    const { host = ownLoopbackHost(), name = host, app = 'server', isDev = false, ca } = options;
    super(`${ca === undefined ? 'http' : 'https'}://${host}:4646`, '', ca);
    this.name = name;
    this.host = host;
    this.app = app;
    this.isDev = isDev;
    this.dataDir = join(directory, name);
    this.configFile = `${this.dataDir}.hcl`;
    this.#options = options;
  }

  /** The process of the latest start. */
  get program(): Program {
    if (this.#program === undefined) throw new Error(`the agent ${this.name} has not been started`);
    return this.#program;
  }

  get pid(): number {
    return this.program.pid;
  }

  /** Whether the agent has been started and not told to stop. It stays true after an unexpected exit, so that tests notice one. */
  get isStarted(): boolean {
    return this.#program !== undefined && !this.#isStopping;
  }

  /** Resolves when the agent is up, which can be before there is a leader. */
  async start(options?: LaunchOptions): Promise<this> {
    await this.spawn(options).waitFor('agent started!');
    return this;
  }

  /** Starts the process without waiting. A `config` is added to the agent's own; other options replace its own. */
  spawn(options: LaunchOptions = {}): Program {
    const all = { ...this.#options, ...options };
    const { executable = bundlePath(this.app), name, config, flags = [] } = all;
    const args = this.app === 'server' ? ['agent'] : [];
    if (this.isDev) args.push('-dev', `-bind=${this.host}`, ...(name === undefined ? [] : [`-node=${name}`]));
    if (!this.isDev || config !== undefined) args.push(`-config=${this.writeConfig(options.config)}`);
    this.#isStopping = false;
    this.#program = runProgram(executable, [...args, ...flags], this.#cheaply(all));
    return this.#program;
  }

  /** An agent with a `runner` of its own starts exactly as that says, and that of a benchmark as it does for users. */
  #cheaply(options: ProgramOptions): ProgramOptions {
    if (options.runner !== undefined || process.env['JEST_RUN_ID'] === undefined) return options;
    const runner = [process.execPath, ...(process.version.startsWith('v20.') ? QUICK_START_OF_NODE_20 : [])];
    if (this.app === 'worker') return { ...options, runner };
    serverStarts += 1;
    const environment = { ...options.environment, TEST_KEY_POSITION: `${serverStarts}` };
    return { ...options, runner: [...runner, preload('stored-key')], environment };
  }

  /** Writes the configuration file, with further HCL at its end. @returns its path */
  writeConfig(addition = ''): string {
    const { name, config = '' } = this.#options;
    const location = this.isDev ? '' : locationConfig({ name, host: this.host, dataDir: this.dataDir });
    writeFileSync(this.configFile, [location, config, addition].join('\n'));
    return this.configFile;
  }

  /** Signals only the agent, and waits for its exit. Its tasks keep running, except with `-dev`. */
  async stop(signal: NodeJS.Signals = 'SIGINT'): Promise<void> {
    this.#isStopping = true;
    this.#program?.kill(signal);
    await this.#program?.exit;
  }

  async restart(): Promise<void> {
    await this.stop();
    await this.start();
  }

  /** Kills the agent with its tasks and its etcd member, as if its machine had lost power. */
  async powerOff(): Promise<void> {
    if (this.#program !== undefined) killWithDescendants(this.#program);
    killProcessesIn(this.dataDir);
    await this.stop('SIGKILL');
  }
}
