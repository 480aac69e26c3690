import {
  Backoff,
  sleep,
  type BackoffOptions,
  type Clock,
  type Logger,
  type Metrics,
  type Phase,
  type Random,
  type Startable,
  type Timer,
} from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';
import { errorMessage, type Secret } from '@steppe/values';
import type { RpcIdentity } from '../handshake/peer-identity.js';
import type { RpcSecurity } from '../handshake/security.js';
import { endpointTable, type EndpointTable } from '../method/endpoint-table.js';
import type { RpcEndpoint } from '../method/rpc-endpoint.js';
import { DEFAULT_SESSION_OPTIONS, type ResolvedSessionOptions, type RpcSessionOptions } from '../options.js';
import { CallMeter } from '../session/call-meter.js';
import { ServeSession } from '../session/serve-session.js';
import { Dialler, type Connection } from './dialler.js';
import { DEFAULT_DIAL_TIMEOUT_MS } from './rpc-client.js';

/** Delays between failed rounds through all servers, in milliseconds. */
const DEFAULT_RETRY: BackoffOptions = { baseMs: 500, maxMs: 30_000 };
/** How often the link checks that it uses the preferred server, in milliseconds. */
const FOLLOW_INTERVAL_MS = 15_000;

export interface ReverseLinkOptions extends RpcSessionOptions {
  readonly dialTimeoutMs?: number;
  /** Delays between rounds in which no server could be reached. Default: 0.5 to 30 s. */
  readonly retry?: BackoffOptions;
}

/** How a node identifies itself to servers. */
export interface ReverseNode {
  /** Role `client`, with the node's id. */
  readonly identity: RpcIdentity;
  /** The secret that the node registers with. Only a proof of it is sent here. */
  readonly secret: Secret;
}

export interface ReverseLinkDeps {
  /** This agent's node; `undefined` while it has none. */
  readonly self: () => ReverseNode | undefined;
  /** RPC addresses of the servers, the preferred one first. Read again for each round. */
  readonly servers: () => readonly string[];
  /** Methods that the server may call. */
  readonly endpoints: readonly RpcEndpoint[];
  readonly security: RpcSecurity;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/**
 * Maintains a connection on which a server can call this agent, so that the agent needs no open port. Reconnects when a
 * session is lost. The delays increase while no server can be reached or none keeps the session. If another server
 * becomes the preferred one, the link moves there, and running calls finish on the old session.
 */
export class ReverseLink implements Startable {
  readonly name = 'rpc-reverse-link';
  readonly phase: Phase = 'work';
  readonly #session: ResolvedSessionOptions;
  readonly #deps: ReverseLinkDeps;
  readonly #endpoints: EndpointTable;
  readonly #meter: CallMeter;
  readonly #dialler: Dialler;
  readonly #backoff: Backoff;
  #current: { readonly address: string; readonly session: ServeSession } | undefined;
  /** Replaced sessions, which may still have calls. */
  readonly #former = new Set<ServeSession>();
  #isRenewing = false;
  #retry: Timer | undefined;
  #following: Duty | undefined;
  #round: Promise<void> | undefined;
  #isRunning = false;
  #isDialling = false;
  /** Whether `wake` was called during the current round, which may have begun too early to succeed. */
  #isWoken = false;

  constructor(options: ReverseLinkOptions, deps: ReverseLinkDeps) {
    const { dialTimeoutMs = DEFAULT_DIAL_TIMEOUT_MS, retry = DEFAULT_RETRY, ...session } = options;
    this.#session = { ...DEFAULT_SESSION_OPTIONS, ...session };
    this.#deps = deps;
    this.#endpoints = endpointTable(deps.endpoints);
    this.#meter = new CallMeter('dialler', deps);
    this.#backoff = new Backoff(retry, deps.random);
    const self = (): RpcIdentity => {
      const node = deps.self();
      if (node === undefined) throw new Error('a reverse link requires a node');
      return node.identity;
    };
    this.#dialler = new Dialler({ dialTimeoutMs }, { ...deps, self, meter: this.#meter });
  }

  /** Address of the server that can currently call this agent. */
  get server(): string | undefined {
    return this.#current?.address;
  }

  /** Does not wait for a connection, because there may be no server yet. */
  async start(): Promise<void> {
    this.#isRunning = true;
    this.#dialSoon(0);
    this.#following = new Duty(
      {
        task: 'follow the server of the node',
        intervalMs: FOLLOW_INTERVAL_MS,
        delayMs: FOLLOW_INTERVAL_MS,
        round: () => this.#follow(),
      },
      this.#deps,
    );
    this.#following.start();
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    this.#dialler.close();
    this.#retry?.cancel();
    void this.#following?.stop();
    for (const session of [this.#current?.session, ...this.#former]) session?.close();
    await this.#round;
  }

  /** Switches to the server that is now preferred, unless it is already in use. */
  rebalance(): void {
    const [best] = this.#deps.servers();
    if (this.#current !== undefined && this.#current.address !== best) this.#current.session.close();
  }

  /** Dials at once if there is no session, because a server is known to accept this node now. */
  wake(): void {
    if (!this.#isRunning || this.#current !== undefined) return;
    if (this.#isDialling) this.#isWoken = true;
    else this.#dialSoon(0);
  }

  #dialSoon(ms: number): void {
    this.#retry?.cancel();
    this.#retry = this.#deps.clock.setTimer(ms, () => {
      this.#isDialling = true;
      this.#isWoken = false;
      this.#round = this.#dialRound().finally(() => (this.#isDialling = false));
    });
  }

  async #dialRound(): Promise<void> {
    const { self, servers, logger } = this.#deps;
    const node = self();
    if (node !== undefined) {
      for (const address of servers()) {
        if (!this.#isRunning) return;
        try {
          this.#serve(address, await this.#dial(address, node));
          return;
        } catch (error) {
          logger.debug('rpc reverse session not opened', { address, error: errorMessage(error) });
        }
      }
    }
    if (this.#isRunning) this.#dialSoon(this.#isWoken ? 0 : this.#backoff.next());
  }

  /** Moves to the preferred server. Never rejects. */
  async #follow(): Promise<void> {
    for (const session of this.#former) if (session.isIdle) session.close();
    const current = this.#current;
    if (this.#deps.self() === undefined) return current?.session.close();
    // A server closes the older session of a node, so returning to it would interrupt the calls that still run there.
    if (current === undefined || this.#former.size > 0 || this.#isRenewing) return;
    const [preferred = current.address] = this.#deps.servers();
    if (preferred === current.address) return;
    this.#isRenewing = true;
    await this.#replace(current.session, preferred);
    this.#isRenewing = false;
  }

  /** Opens a replacement for a session that is running out of stream ids. Never rejects. */
  async #renew(address: string, exhausted: ServeSession): Promise<void> {
    if (this.#isRenewing || this.#current?.session !== exhausted) return;
    this.#isRenewing = true;
    if (!(await this.#replace(exhausted, address))) await sleep(this.#deps.clock, this.#backoff.next());
    this.#isRenewing = false;
  }

  /** Opens a session that takes over from the current one. @returns whether the server was reached */
  async #replace(session: ServeSession, address: string): Promise<boolean> {
    const node = this.#deps.self();
    if (node === undefined) return false;
    try {
      const connection = await this.#dial(address, node);
      if (this.#current?.session === session) {
        this.#former.add(session);
        this.#serve(address, connection);
      } else {
        // The session has been lost in the meantime, and perhaps replaced.
        connection.socket.destroy();
      }
      return true;
    } catch (error) {
      this.#deps.logger.debug('rpc reverse session not renewed', { address, error: errorMessage(error) });
      return false;
    }
  }

  #dial(address: string, { secret }: ReverseNode): Promise<Connection> {
    return this.#dialler.dial({ address, direction: 'reverse', nodeSecret: secret, canStandBy: true });
  }

  #serve(address: string, { socket, peer, isOnStandby }: Connection): void {
    if (!this.#isRunning) {
      socket.destroy();
      return;
    }
    const { clock, logger } = this.#deps;
    const openedMs = clock.monotonic();
    const session: ServeSession = new ServeSession(
      socket,
      { limits: this.#session, isOnStandby, peer, direction: 'reverse' },
      {
        endpoints: this.#endpoints,
        clock,
        logger,
        meter: this.#meter,
        onExhausted: () => void this.#renew(address, session),
        onClose: () => {
          if (this.#former.delete(session)) return;
          this.#current = undefined;
          if (!this.#isRunning) return;
          logger.info('rpc reverse session lost', { address });
          // A short session counts as a failure; otherwise, a server that immediately closes sessions would be dialled
          // continuously.
          if (clock.monotonic() - openedMs > this.#session.stopGraceMs) this.#backoff.reset();
          this.#dialSoon(this.#backoff.next());
        },
      },
    );
    this.#current = { address, session };
    logger.debug('rpc reverse session opened', { address });
  }
}
