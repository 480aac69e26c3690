import type { Clock, Logger } from '@steppe/runtime';
import { makePrivateFolder, programFile, SocketFolder } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { connect } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import type { AgentQuestion, KeeperTrouble } from './etcd-keeper.js';
import { JsonCalls } from './json-calls.js';
import type { EtcdCommand, EtcdExit, ForeignQuestion, KeeperOptions, TunnelSettings } from './keeper-messages.js';
import { KEEPER_PROTOCOL, KEEPER_SOCKET, UNCHECKED_KEEPER_PROTOCOL } from './keeper-messages.js';
import { logEtcdLine } from './log-etcd-line.js';

export interface KeeperLinkDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Handles a request from another server's agent. */
  onQuestion(question: ForeignQuestion): unknown;
  onExit(exit: EtcdExit): void;
}

export interface KeeperLinkOptions extends KeeperOptions {
  /** Path of the supervisor's script. Default: the one in this package. */
  readonly keeperProgram?: string;
}

const MAX_LAUNCHES = 3;
/** Timeout for starting or stopping etcd, in milliseconds. */
const CHANGE_MS = 30_000;
/** A small heap is enough, because the supervisor only proxies data. */
const KEEPER_FLAGS = ['--max-old-space-size=128', '--max-semi-space-size=1'];

/** The agent's connection to the supervisor of its etcd member. Spawns a supervisor if none is running. */
export class KeeperLink {
  readonly #folder: string;
  readonly #options: KeeperLinkOptions;
  readonly #deps: KeeperLinkDeps;
  readonly #sockets: SocketFolder;
  #keeper: JsonCalls | undefined;
  #connecting: Promise<JsonCalls> | undefined;
  #settings: TunnelSettings | undefined;
  #isOutdated = false;

  constructor(folder: string, options: KeeperLinkOptions, deps: KeeperLinkDeps) {
    this.#folder = folder;
    this.#options = options;
    this.#deps = deps;
    this.#sockets = new SocketFolder(folder);
  }

  /** Path of a socket in the supervisor's folder. */
  pathOf(name: string): string {
    return this.#sockets.pathOf(name);
  }

  /** Sends the settings if they have changed or the supervisor is new. @throws an `Error` if they cannot be used */
  async update(settings: TunnelSettings): Promise<void> {
    const keeper = await this.#connected();
    if (isDeepStrictEqual(settings, this.#settings)) return;
    await keeper.call('settings', settings);
    this.#settings = settings;
  }

  /** Runs etcd with these arguments, and keeps it running. */
  async run(command: EtcdCommand): Promise<void> {
    // An outdated supervisor is replaced only now: its etcd must keep running until a binary has been approved.
    if (this.#isOutdated) {
      const settings = this.#settings;
      await this.end();
      if (settings !== undefined) await this.update(settings);
    }
    await (await this.#connected()).call('run', command, { timeoutMs: CHANGE_MS });
  }

  async halt(): Promise<void> {
    await (await this.#connected()).call('halt', undefined, { timeoutMs: CHANGE_MS });
  }

  /** Sends a request to the agent of another server. @throws an `Error` */
  async ask<T>(to: string, name: string, body?: unknown, { timeoutMs = 1_000 } = {}): Promise<T> {
    const question: AgentQuestion = { to, question: { name, body }, timeoutMs };
    return (await this.#connected()).call<T>('ask', question, { timeoutMs: timeoutMs + 1_000 });
  }

  /** Leaves the supervisor and etcd running. */
  close(): void {
    this.#keeper?.close();
  }

  /** Stops the supervisor and etcd. */
  async end(): Promise<void> {
    const keeper = await this.#connected();
    keeper.tell('end');
    await keeper.closed;
  }

  async #connected(): Promise<JsonCalls> {
    if (this.#keeper?.isOpen === true) return this.#keeper;
    this.#connecting ??= this.#connect().finally(() => (this.#connecting = undefined));
    return this.#connecting;
  }

  async #connect(): Promise<JsonCalls> {
    this.#settings = undefined;
    makePrivateFolder(this.#folder);
    let problem = '';
    for (let launches = 0; launches <= MAX_LAUNCHES; launches += 1) {
      const socket = await connected(this.pathOf(KEEPER_SOCKET));
      if (socket === undefined) {
        problem = await this.#launch();
        continue;
      }
      const keeper = new JsonCalls(socket, (name, body) => this.#take(name, body), this.#deps);
      const protocol = await keeper.call<number>('options', {
        lingerMs: this.#options.lingerMs,
      } satisfies KeeperOptions);
      this.#isOutdated = protocol === UNCHECKED_KEEPER_PROTOCOL;
      if (protocol === KEEPER_PROTOCOL || this.#isOutdated) {
        this.#keeper = keeper;
        return keeper;
      }
      // It speaks the protocol of another release.
      keeper.tell('end');
      await keeper.closed;
    }
    throw new Error(`failed to start the etcd supervisor: ${problem}`);
  }

  #take(name: string, body: unknown): unknown {
    const { logger } = this.#deps;
    if (name === 'question') return this.#deps.onQuestion(body as ForeignQuestion);
    if (name === 'line') logEtcdLine(body as string, logger);
    else if (name === 'ended') this.#deps.onExit(body as EtcdExit);
    else {
      const { message, fields } = body as KeeperTrouble;
      logger.warn(message, fields);
    }
    return undefined;
  }

  /**
   * Resolves when the new supervisor is listening or has exited.
   * @returns the problem to report if connecting still fails
   */
  #launch(): Promise<string> {
    const program =
      this.#options.keeperProgram ??
      programFile({ packageName: '@steppe/etcd-members', name: 'etcd-keeper', from: import.meta.url });
    const keeper = spawn(process.execPath, [...KEEPER_FLAGS, program, this.#folder], {
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
      // Leaves out the agent's environment, which may contain secrets.
      env: {},
    });
    return new Promise((resolve) => {
      let complaint = '';
      keeper.stderr.on('data', (chunk: Buffer) => (complaint += chunk.toString('utf8')));
      keeper.once('error', (error) => resolve(errorMessage(error)));
      keeper.once('exit', (code) => resolve(`it exited with code ${code}. ${complaint.slice(0, 1_000)}`));
      keeper.stdout.once('data', () => {
        keeper.stdout.destroy();
        keeper.stderr.destroy();
        keeper.unref();
        resolve('it is not listening');
      });
    });
  }
}

const connected = (path: string): Promise<Socket | undefined> =>
  new Promise((resolve) => {
    const socket = connect(path, () => resolve(socket));
    socket.on('error', () => resolve(undefined));
  });
