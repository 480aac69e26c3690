import type { Clock, LogFields, Timer } from '@steppe/runtime';
import { existsSync } from 'node:fs';
import type { Socket } from 'node:net';
import { EtcdProcess } from './etcd-process.js';
import { JsonCalls } from './json-calls.js';
import {
  socketName,
  SUPERVISOR_PROTOCOL,
  SUPERVISOR_SOCKET,
  type EtcdCommand,
  type PeerRequest,
  type SupervisorOptions,
  type TunnelSettings,
} from './supervisor-messages.js';
import { Tunnels } from './tunnels.js';

export interface EtcdSupervisorDeps {
  readonly clock: Clock;
  /** Called once etcd and the tunnels have shut down. */
  onEnd(): void;
}

/** Interval of the check that the member's directory still exists, in milliseconds. */
const CHECK_MS = 2_000;
/** Maximum number of etcd log lines that are buffered while no agent is connected. */
const MAX_LINES = 1_000;
const MAX_LINE_LENGTH = 32 * 1024;

/**
 * Runs a server's etcd member and its tunnels to the other members, and keeps both up while the agent restarts. Shuts
 * down if no agent reconnects.
 */
export class EtcdSupervisor {
  readonly #deps: EtcdSupervisorDeps;
  readonly #etcd: EtcdProcess;
  readonly #tunnels: Tunnels;
  readonly #agents = new Set<JsonCalls>();
  #self = '';
  #options: SupervisorOptions = { lingerMs: 0 };
  #lingerTimer: Timer | undefined;
  /** Log lines for the next agent. */
  #lines: string[] = [];

  constructor(deps: EtcdSupervisorDeps) {
    this.#deps = deps;
    this.#etcd = new EtcdProcess({
      clock: deps.clock,
      sockets: () => [socketName(this.#self, 'peer'), socketName(this.#self, 'client')],
      onLine: (line) => this.#log(line.slice(0, MAX_LINE_LENGTH)),
      onExit: (exit) => {
        for (const agent of this.#agents) agent.notify('ended', exit);
        if (exit.wasRemoved && this.#agents.size === 0) void this.end();
      },
    });
    this.#tunnels = new Tunnels({
      clock: deps.clock,
      onPeerRequest: (question) => this.#askAgent(question),
      onWarning: (message, fields) => this.#sendLog('trouble', { message, fields } satisfies SupervisorWarning),
      onDebug: (message, fields) =>
        this.#sendLog('trouble', { message, fields, isDebug: true } satisfies SupervisorWarning),
    });
    deps.clock.setTicker(CHECK_MS, () => {
      // The data directory has been deleted.
      if (!existsSync(SUPERVISOR_SOCKET)) void this.end();
    });
  }

  /** Serves an agent until it closes the connection. */
  serve(socket: Socket): void {
    this.#lingerTimer?.cancel();
    const agent = new JsonCalls(socket, (name, body) => this.#answer(name, body), this.#deps);
    this.#agents.add(agent);
    for (const line of this.#lines.splice(0)) agent.notify('line', line);
    socket.once('close', () => {
      this.#agents.delete(agent);
      if (this.#agents.size > 0) return;
      const lingerMs = this.#etcd.isWanted ? this.#options.lingerMs : 0;
      this.#lingerTimer = this.#deps.clock.setTimer(lingerMs, () => void this.end());
    });
  }

  /** Stops etcd and this supervisor. */
  async end(): Promise<void> {
    await this.#etcd.halt();
    this.#tunnels.close();
    this.#deps.onEnd();
  }

  async #answer(name: string, body: unknown): Promise<unknown> {
    switch (name) {
      case 'options':
        this.#options = body as SupervisorOptions;
        return SUPERVISOR_PROTOCOL;
      case 'settings':
        this.#self = (body as TunnelSettings).self;
        return this.#tunnels.update(body as TunnelSettings);
      case 'run':
        return this.#etcd.run(body as EtcdCommand);
      case 'halt':
        return this.#etcd.halt();
      case 'ask': {
        const { to, question, timeoutMs } = body as OutboundRequest;
        return this.#tunnels.ask(to, question, timeoutMs);
      }
      case 'end':
        void this.end();
        return undefined;
      default:
        throw new Error(`unknown etcd supervisor call "${name}"`);
    }
  }

  async #askAgent(question: PeerRequest): Promise<unknown> {
    const agent = [...this.#agents].at(-1);
    if (agent === undefined) throw new Error('the agent of this server is not running');
    return agent.call('question', question);
  }

  #log(line: string): void {
    if (this.#agents.size > 0) this.#sendLog('line', line);
    else {
      this.#lines.push(line);
      if (this.#lines.length > MAX_LINES) this.#lines.shift();
    }
  }

  /** An agent that is stalled loses records, which would otherwise fill this process's heap. */
  #sendLog(name: 'line' | 'trouble', body: unknown): void {
    for (const agent of this.#agents) if (!agent.isCongested) agent.notify(name, body);
  }
}

/** A problem that the agent logs. */
export interface SupervisorWarning {
  readonly message: string;
  readonly fields: LogFields;
  /** Whether it is harmless, and logged at debug level. */
  readonly isDebug?: boolean;
}

/** A request from the local agent to the agent of another server. */
export interface OutboundRequest {
  readonly to: string;
  readonly question: Omit<PeerRequest, 'from'>;
  readonly timeoutMs: number;
}
