import type { Clock, LogFields, Timer } from '@steppe/runtime';
import { existsSync } from 'node:fs';
import type { Socket } from 'node:net';
import { EtcdProcess } from './etcd-process.js';
import { JsonCalls } from './json-calls.js';
import type { EtcdCommand, ForeignQuestion, KeeperOptions, TunnelSettings } from './keeper-messages.js';
import { KEEPER_PROTOCOL, KEEPER_SOCKET, socketName } from './keeper-messages.js';
import { Tunnels } from './tunnels.js';

export interface EtcdKeeperDeps {
  readonly clock: Clock;
  /** Called once etcd and the tunnels have shut down. */
  onEnd(): void;
}

/** Interval of the check that the member's directory still exists, in milliseconds. */
const CHECK_MS = 2_000;
/** Maximum number of etcd log lines that are buffered while no agent is connected. */
const MAX_LINES = 1_000;

/**
 * Runs a server's etcd member and its tunnels to the other members, and keeps both up while the agent restarts. Shuts
 * down if no agent reconnects.
 */
export class EtcdKeeper {
  readonly #deps: EtcdKeeperDeps;
  readonly #etcd: EtcdProcess;
  readonly #tunnels: Tunnels;
  readonly #agents = new Set<JsonCalls>();
  #self = '';
  #options: KeeperOptions = { lingerMs: 0 };
  #lonely: Timer | undefined;
  /** Log lines for the next agent. */
  #lines: string[] = [];

  constructor(deps: EtcdKeeperDeps) {
    this.#deps = deps;
    this.#etcd = new EtcdProcess({
      clock: deps.clock,
      sockets: () => [socketName(this.#self, 'peer'), socketName(this.#self, 'client')],
      onLine: (line) => this.#log(line),
      onExit: (exit) => {
        this.#tell('ended', exit);
        if (exit.wasRemoved && this.#agents.size === 0) void this.end();
      },
    });
    this.#tunnels = new Tunnels({
      clock: deps.clock,
      onQuestion: (question) => this.#askAgent(question),
      onTrouble: (message, fields) => this.#tell('trouble', { message, fields } satisfies KeeperTrouble),
    });
    deps.clock.setTicker(CHECK_MS, () => {
      // The data directory has been deleted.
      if (!existsSync(KEEPER_SOCKET)) void this.end();
    });
  }

  /** Serves an agent until it closes the connection. */
  serve(socket: Socket): void {
    this.#lonely?.cancel();
    const agent = new JsonCalls(socket, (name, body) => this.#answer(name, body), this.#deps);
    this.#agents.add(agent);
    for (const line of this.#lines.splice(0)) agent.tell('line', line);
    socket.once('close', () => {
      this.#agents.delete(agent);
      if (this.#agents.size > 0) return;
      const lingerMs = this.#etcd.isWanted ? this.#options.lingerMs : 0;
      this.#lonely = this.#deps.clock.setTimer(lingerMs, () => void this.end());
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
        this.#options = body as KeeperOptions;
        return KEEPER_PROTOCOL;
      case 'settings':
        this.#self = (body as TunnelSettings).self;
        return this.#tunnels.update(body as TunnelSettings);
      case 'run':
        return this.#etcd.run(body as EtcdCommand);
      case 'halt':
        return this.#etcd.halt();
      case 'ask': {
        const { to, question, timeoutMs } = body as AgentQuestion;
        return this.#tunnels.ask(to, question, timeoutMs);
      }
      case 'end':
        void this.end();
        return undefined;
      default:
        throw new Error(`unknown etcd supervisor call "${name}"`);
    }
  }

  async #askAgent(question: ForeignQuestion): Promise<unknown> {
    const agent = [...this.#agents].at(-1);
    if (agent === undefined) throw new Error('the agent of this server is not running');
    return agent.call('question', question);
  }

  #log(line: string): void {
    if (this.#agents.size > 0) this.#tell('line', line);
    else {
      this.#lines.push(line);
      if (this.#lines.length > MAX_LINES) this.#lines.shift();
    }
  }

  #tell(name: string, body: unknown): void {
    for (const agent of this.#agents) agent.tell(name, body);
  }
}

/** A problem that the agent logs. */
export interface KeeperTrouble {
  readonly message: string;
  readonly fields: LogFields;
}

/** A request from the local agent to the agent of another server. */
export interface AgentQuestion {
  readonly to: string;
  readonly question: Omit<ForeignQuestion, 'from'>;
  readonly timeoutMs: number;
}
