import { programFile, type Clock, type Logger } from '@steppe/runtime';
import { makePrivateFolder, rateLimitedLogger, SocketFolder, spawnHelper } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { connect, type Socket } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import type { OutboundRequest, SupervisorWarning } from './etcd-supervisor.js';
import { JsonCalls } from './json-calls.js';
import {
  OUTDATED_SUPERVISOR_PROTOCOLS,
  SUPERVISOR_PROTOCOL,
  SUPERVISOR_SOCKET,
  type EtcdCommand,
  type EtcdExit,
  type PeerRequest,
  type SupervisorOptions,
  type TunnelSettings,
} from './supervisor-messages.js';
import { logEtcdLine } from './log-etcd-line.js';

export interface SupervisorClientDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Handles a request from another server's agent. */
  onPeerRequest(question: PeerRequest): unknown;
  /** Receives etcd's output, after it has been logged. */
  onLine(line: string): void;
  onExit(exit: EtcdExit): void;
  /** Called before a supervisor is spawned. The etcd of an earlier one has ended with it. */
  onLaunch(): void;
}

export interface SupervisorClientOptions extends SupervisorOptions {
  /** Path of the supervisor's script. Default: the one in this package. */
  readonly supervisorProgram?: string;
}

const MAX_LAUNCHES = 3;
/** etcd logs every slow request. The burst has room for the stack traces of a panic. */
const ETCD_LOG_RATE = { burst: 1_000, perSecond: 1 };
/** Timeout for starting or stopping etcd, in milliseconds. */
const CHANGE_MS = 30_000;
/** A small heap is enough, because the supervisor only proxies data. */
const SUPERVISOR_FLAGS = ['--max-old-space-size=128', '--max-semi-space-size=1'];

/** The agent's connection to the supervisor of its etcd member. Spawns a supervisor if none is running. */
export class SupervisorClient {
  readonly #directory: string;
  readonly #options: SupervisorClientOptions;
  readonly #deps: SupervisorClientDeps;
  readonly #etcdLogger: Logger;
  readonly #tunnelLogger: Logger;
  readonly #sockets: SocketFolder;
  #supervisor: JsonCalls | undefined;
  #connecting: Promise<JsonCalls> | undefined;
  #settings: TunnelSettings | undefined;
  /** The command that this supervisor has accepted, until etcd exits. */
  #command: EtcdCommand | undefined;
  #isOutdated = false;

  constructor(directory: string, options: SupervisorClientOptions, deps: SupervisorClientDeps) {
    this.#directory = directory;
    this.#options = options;
    this.#deps = deps;
    this.#etcdLogger = rateLimitedLogger(deps.logger, deps.clock, ETCD_LOG_RATE);
    this.#tunnelLogger = rateLimitedLogger(deps.logger, deps.clock);
    this.#sockets = new SocketFolder(directory);
  }

  /** Path of a socket in the supervisor's directory. */
  pathOf(name: string): string {
    return this.#sockets.pathOf(name);
  }

  /** Sends the settings if they have changed or the supervisor is new. @throws an `Error` if they cannot be used */
  async update(settings: TunnelSettings): Promise<void> {
    const supervisor = await this.#ensureConnected();
    if (isDeepStrictEqual(settings, this.#settings)) return;
    await supervisor.call('settings', settings);
    this.#settings = settings;
  }

  /** Runs etcd with these arguments, and keeps it running. An etcd that `isWorking` needs no reminder. */
  async run(command: EtcdCommand, { isWorking = false } = {}): Promise<void> {
    if (isWorking && isDeepStrictEqual(command, this.#command)) return;
    this.#command = undefined;
    // An outdated supervisor is replaced only now: its etcd must keep running until a binary has been approved.
    if (this.#isOutdated) {
      const settings = this.#settings;
      await this.end();
      if (settings !== undefined) await this.update(settings);
    }
    await (await this.#ensureConnected()).call('run', command, { timeoutMs: CHANGE_MS });
    this.#command = command;
  }

  async halt(): Promise<void> {
    this.#command = undefined;
    await (await this.#ensureConnected()).call('halt', undefined, { timeoutMs: CHANGE_MS });
  }

  /** Sends a request to the agent of another server. @throws an `Error` */
  async ask<T>(to: string, name: string, body?: unknown, { timeoutMs = 1_000 } = {}): Promise<T> {
    const question: OutboundRequest = { to, question: { name, body }, timeoutMs };
    return (await this.#ensureConnected()).call<T>('ask', question, { timeoutMs: timeoutMs + 1_000 });
  }

  /** Disconnects from the supervisor, which ends at once unless it `keepsEtcd`. */
  async close({ keepsEtcd }: { readonly keepsEtcd: boolean }): Promise<void> {
    if (!keepsEtcd && this.#supervisor?.isOpen === true) await this.end();
    this.#supervisor?.close();
  }

  /** Stops the supervisor and etcd. */
  async end(): Promise<void> {
    const supervisor = await this.#ensureConnected();
    supervisor.notify('end');
    await supervisor.closed;
  }

  async #ensureConnected(): Promise<JsonCalls> {
    if (this.#supervisor?.isOpen === true) return this.#supervisor;
    this.#connecting ??= this.#connect().finally(() => (this.#connecting = undefined));
    return this.#connecting;
  }

  async #connect(): Promise<JsonCalls> {
    this.#settings = undefined;
    this.#command = undefined;
    makePrivateFolder(this.#directory);
    let problem = '';
    for (let launches = 0; launches <= MAX_LAUNCHES; launches += 1) {
      const socket = await tryConnect(this.pathOf(SUPERVISOR_SOCKET));
      if (socket === undefined) {
        this.#deps.onLaunch();
        problem = await this.#launch();
        continue;
      }
      const supervisor = new JsonCalls(socket, (name, body) => this.#take(name, body), this.#deps);
      const protocol = await supervisor.call<number>('options', {
        lingerMs: this.#options.lingerMs,
      } satisfies SupervisorOptions);
      this.#isOutdated = OUTDATED_SUPERVISOR_PROTOCOLS.includes(protocol);
      if (protocol === SUPERVISOR_PROTOCOL || this.#isOutdated) {
        this.#supervisor = supervisor;
        return supervisor;
      }
      // It speaks the protocol of another release.
      supervisor.notify('end');
      await supervisor.closed;
    }
    throw new Error(`failed to start the etcd supervisor: ${problem}`);
  }

  #take(name: string, body: unknown): unknown {
    if (name === 'question') return this.#deps.onPeerRequest(body as PeerRequest);
    if (name === 'line') {
      logEtcdLine(body as string, this.#etcdLogger);
      this.#deps.onLine(body as string);
    } else if (name === 'ended') {
      this.#command = undefined;
      this.#deps.onExit(body as EtcdExit);
    } else {
      const { message, fields, isDebug = false } = body as SupervisorWarning;
      this.#tunnelLogger[isDebug ? 'debug' : 'warn'](message, fields);
    }
    return undefined;
  }

  /**
   * Resolves when the new supervisor is listening or has exited.
   * @returns the problem to report if connecting still fails
   */
  #launch(): Promise<string> {
    const program =
      this.#options.supervisorProgram ??
      programFile({ packageName: '@steppe/etcd-members', name: 'etcd-keeper', from: import.meta.url });
    const supervisor = spawnHelper({
      title: 'steppe-etcd-keeper',
      nodeFlags: SUPERVISOR_FLAGS,
      program,
      directory: this.#directory,
      stderr: 'pipe',
    });
    return new Promise((resolve) => {
      let stderr = '';
      supervisor.stderr?.on('data', (chunk: Buffer) => (stderr += chunk.toString('utf8')));
      supervisor.once('error', (error) => resolve(errorMessage(error)));
      supervisor.once('exit', (code) => resolve(`it exited with code ${code}. ${stderr.slice(0, 1_000)}`));
      supervisor.stdout.once('data', () => {
        supervisor.stdout.destroy();
        supervisor.stderr?.destroy();
        supervisor.unref();
        resolve('it is not listening');
      });
    });
  }
}

const tryConnect = (path: string): Promise<Socket | undefined> =>
  new Promise((resolve) => {
    const socket = connect(path, () => resolve(socket));
    socket.on('error', () => resolve(undefined));
  });
