import type { Clock, Logger, Metrics, Phase, Startable, Timer } from '@steppe/runtime';
import {
  FairQuota,
  peerTimers,
  rateLimitedLogger,
  TokenBucket,
  type QuotaLimits,
  type QuotaShare,
} from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { joinHostPort } from '@steppe/values/internal';
import { createServer as createTcpServer, type AddressInfo, type Server as TcpServer, type Socket } from 'node:net';
import { rpcError, type RefusalReason } from '../errors.js';
import { PeerRefusedUs } from '../handshake/handshake-channel.js';
import { greetDialler, type AcceptedPeer } from '../handshake/listener-handshake.js';
import type { NodeKeys } from '../handshake/node-proof.js';
import type { RpcIdentity, RpcPeerIdentity } from '../handshake/peer-identity.js';
import { PeerTrust } from '../handshake/peer-trust.js';
import { Refusal } from '../handshake/refusal.js';
import { securityNow, type RpcSecurity } from '../handshake/security.js';
import { acceptTls, tlsReason } from '../handshake/tls.js';
import { withAdmission, type CallAdmission } from '../method/call-admission.js';
import { endpointTable, type EndpointTable } from '../method/endpoint-table.js';
import type { RpcEndpoint } from '../method/rpc-endpoint.js';
import { DEFAULT_SESSION_OPTIONS, type ResolvedSessionOptions, type RpcSessionOptions } from '../options.js';
import { CallMeter } from '../session/call-meter.js';
import { CallSession } from '../session/call-session.js';
import { ClientQuotas } from '../session/client-quotas.js';
import { ServeSession } from '../session/serve-session.js';
import { DEFAULT_TIMEOUT_MS } from '../client/rpc-client.js';
import { ClusterKeyClients } from './cluster-key-clients.js';
import { LISTENER_LIMITS } from './listener-limits.js';
import { ReverseSessionTable, type ReverseSessions } from './reverse-sessions.js';

export interface RpcServerOptions extends RpcSessionOptions {
  /** IP address to listen on. */
  readonly host: string;
  /** Further IP addresses to listen on, with the same port. Default: none. */
  readonly otherHosts?: readonly string[];
  /** 0 picks a free port. */
  readonly port: number;
  /**
   * Maximum number of connections from one address. Further ones are closed immediately. 0 means no limit.
   * `limits.rpc_max_conns_per_client`.
   */
  readonly maxSessionsPerAddress: number;
  /**
   * Timeout for TLS and the handshake, in milliseconds. 0 means no limit. Default: 5,000.
   * `limits.rpc_handshake_timeout`.
   */
  readonly handshakeTimeoutMs?: number;
  /** Asked before each call is handled. Default: all calls are admitted. */
  readonly admit?: CallAdmission;
  /** Asked once a peer's certificate or key is verified. Returns a reason to refuse it; may also close the socket later. */
  readonly checkPeer?: (peer: RpcPeerIdentity, socket: Socket) => string | undefined;
  /** Called with the port once it is bound. */
  readonly onListening?: (port: number) => void;
}

export interface RpcServerDeps {
  /** How this agent identifies itself, with the role `server`. */
  readonly self: () => RpcIdentity;
  readonly security: RpcSecurity;
  readonly endpoints: readonly RpcEndpoint[];
  /** Verifies the identity of client agents' nodes. Without it, none can be verified, so none can be called. */
  readonly nodeKeys?: NodeKeys;
  /** Table of the client agents that can be called. Default: a new one. */
  readonly reverseSessions?: ReverseSessionTable;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/**
 * The listener for calls between agents. Each connection is authenticated before it carries HTTP/2. Then either the
 * peer makes calls, or the peer is a client agent that this server can call.
 */
export class RpcServer implements Startable {
  readonly name = 'rpc';
  /** Before membership, because the gossip tags contain this listener's port. */
  readonly phase: Phase = 'storage';
  readonly #options: RpcServerOptions;
  readonly #session: ResolvedSessionOptions;
  readonly #deps: RpcServerDeps;
  readonly #endpoints: EndpointTable;
  readonly #meter: CallMeter;
  readonly #clusterKeyClients: ClusterKeyClients;
  readonly #reverse: ReverseSessionTable;
  /** Open connections by address, including those in the handshake. */
  readonly #connections = new Map<string, Set<Socket>>();
  readonly #connectionQuota = new FairQuota(LISTENER_LIMITS.connections);
  readonly #handshakeQuota = new FairQuota(LISTENER_LIMITS.handshakes);
  readonly #clientQuotas: ClientQuotas;
  /** Refusals have the address in their message, so `rateLimitedLogger` would give each peer a rate of its own. */
  readonly #refusalLines: TokenBucket;
  /** For all other records that peers cause. */
  readonly #peerLogger: Logger;
  readonly #sessions = new Set<{ close(): void }>();
  readonly #trust = new PeerTrust();
  /** The listeners. The list is empty unless the server is running. */
  #servers: readonly TcpServer[] = [];

  constructor(options: RpcServerOptions, deps: RpcServerDeps) {
    this.#options = options;
    this.#session = { ...DEFAULT_SESSION_OPTIONS, ...options };
    this.#deps = deps;
    this.#reverse = deps.reverseSessions ?? new ReverseSessionTable();
    const { admit } = options;
    this.#endpoints = endpointTable(deps.endpoints.map((each) => (admit ? withAdmission(each, admit) : each)));
    this.#meter = new CallMeter('listener', deps);
    this.#clusterKeyClients = new ClusterKeyClients(deps.logger);
    this.#refusalLines = new TokenBucket({ burst: 100, perSecond: 0.1 }, deps.clock);
    this.#peerLogger = rateLimitedLogger(deps.logger, deps.clock);
    this.#clientQuotas = this.#createClientQuotas();
    this.#checkSchemas();
  }

  /** The bound port; the configured one before start. */
  get port(): number {
    const address = this.#servers[0]?.address() as AddressInfo | null | undefined;
    return address?.port ?? this.#options.port;
  }

  /** The client agents that can be called. */
  get reverseSessions(): ReverseSessions {
    return this.#reverse;
  }

  async start(): Promise<void> {
    const { host, otherHosts = [] } = this.#options;
    try {
      for (const each of [host, ...otherHosts]) this.#servers = [...this.#servers, await this.#listen(each, this.port)];
    } catch (error) {
      await this.stop();
      throw error;
    }
    this.#options.onListening?.(this.port);
  }

  async #listen(host: string, port: number): Promise<TcpServer> {
    const server = createTcpServer({ noDelay: true }, (socket) => void this.#accept(socket));
    await new Promise<void>((resolve, reject) => {
      server.once('error', (error: NodeJS.ErrnoException) => {
        const address = joinHostPort(host, port);
        const reason = error.code === 'EADDRINUSE' ? 'bind: address already in use' : error.message;
        reject(rpcError({ code: 'RPC_LISTEN_FAILED', address }, `listen tcp ${address}: ${reason}`, error));
      });
      server.listen(port, host, resolve);
    });
    // A failed accept must not end the agent.
    server.on('error', (error) =>
      this.#peerLogger.warn('failed to accept an rpc connection', { error: error.message }),
    );
    return server;
  }

  async stop(): Promise<void> {
    const servers = this.#servers;
    if (servers.length === 0) return;
    this.#servers = [];
    const closed = Promise.all(servers.map((server) => new Promise<void>((resolve) => server.close(() => resolve()))));
    for (const session of this.#sessions) session.close();
    for (const sockets of this.#connections.values()) for (const socket of sockets) socket.destroy();
    await closed;
  }

  /**
   * Closes the connections of peers whose CA is no longer trusted. Call it after each change of the CAs.
   * @returns whether there were any
   */
  async closeUntrusted(): Promise<boolean> {
    const tls = this.#deps.security.tls?.();
    return tls !== undefined && this.#trust.update(String(tls.ca));
  }

  #createClientQuotas(): ClientQuotas {
    const { calls, bytes } = LISTENER_LIMITS;
    const { maxSessionsPerAddress } = this.#options;
    // An operator who allows more connections has many agents behind one address.
    const scale = maxSessionsPerAddress > 0 ? Math.ceil(maxSessionsPerAddress / 100) : Number.POSITIVE_INFINITY;
    const scaled = ({ total, perOwner = total }: QuotaLimits): QuotaLimits => ({ total, perOwner: perOwner * scale });
    return new ClientQuotas({ calls: scaled(calls), bytes: scaled(bytes) }, (peer, error) => {
      this.#meter.frameRefused('too-many');
      this.#peerLogger.warn('rpc call refused', { peer, error: error.message });
    });
  }

  #checkSchemas(): void {
    const names = this.#deps.endpoints
      .filter(({ method }) => method.callers.includes('client') && method.schema === undefined)
      .map(({ method }) => method.name);
    if (names.length > 0)
      throw new Error(`client agents may call RPC methods without a schema for their requests: ${names.join(', ')}`);
  }

  async #accept(raw: Socket): Promise<void> {
    const address = raw.remoteAddress ?? '';
    this.#meter.accepted();
    // Without this listener, a broken connection would cause an uncaught exception.
    raw.on('error', () => undefined);
    if (!this.#admit(raw, address)) return;
    const connection = this.#count(raw, this.#connectionQuota, 'connections');
    raw.once('close', () => connection.release());
    const handshake = this.#count(raw, this.#handshakeQuota, 'handshakes');
    const timer = this.#startHandshakeTimer(raw, address);
    try {
      const security = securityNow(this.#deps.security);
      const socket = security.tls === undefined ? raw : await acceptTls(raw, security.tls);
      if (socket !== raw) socket.on('error', () => socket.destroy());
      const { self, nodeKeys } = this.#deps;
      const { checkPeer } = this.#options;
      const accepted = await greetDialler(socket, { self: self(), security, nodeKeys, checkPeer, canStandBy: true });
      this.#clusterKeyClients.check(accepted);
      if (security.tls !== undefined) this.#trust.add(socket, String(security.tls.ca));
      if (this.#servers.length === 0) socket.destroy();
      else if (!socket.destroyed) this.#open(socket, accepted);
    } catch (error) {
      this.#handleRefused(address, error);
      // A refusal closes the connection itself after it has told the peer.
      if (!(error instanceof Refusal)) raw.destroy();
    } finally {
      timer?.cancel();
      handshake.release();
    }
  }

  #count(socket: Socket, quota: FairQuota, unit: string): QuotaShare {
    const address = socket.remoteAddress ?? '';
    const share = quota.open(address, (limit) => {
      this.#handleRefused(address, new Refusal('limit', `${limit} ${unit} are open, and its address has the most`));
      socket.destroy();
    });
    share.resize(1);
    return share;
  }

  /** Counts the connection for its address. Returns `false` if it exceeds the limit. */
  #admit(socket: Socket, address: string): boolean {
    const { maxSessionsPerAddress: limit } = this.#options;
    const sockets = this.#connections.get(address) ?? new Set();
    if (limit > 0 && sockets.size >= limit) {
      this.#handleRefused(address, new Refusal('limit', `${limit} connections from its address are open`));
      socket.destroy();
      return false;
    }
    this.#connections.set(address, sockets.add(socket));
    socket.once('close', () => {
      sockets.delete(socket);
      if (sockets.size === 0) this.#connections.delete(address);
    });
    return true;
  }

  #startHandshakeTimer(socket: Socket, address: string): Timer | undefined {
    const { handshakeTimeoutMs = 5_000 } = this.#options;
    if (handshakeTimeoutMs <= 0) return undefined;
    return peerTimers(this.#deps.clock).setTimer(handshakeTimeoutMs, () => {
      this.#handleRefused(address, new Refusal('timeout', `the handshake took longer than ${handshakeTimeoutMs} ms`));
      socket.destroy();
    });
  }

  #open(socket: Socket, { peer, direction, isOnStandby }: AcceptedPeer): void {
    const { clock } = this.#deps;
    const quotas = this.#clientQuotas;
    const meter = this.#meter;
    if (direction === 'forward') {
      const deps = {
        endpoints: this.#endpoints,
        clock,
        logger: this.#peerLogger,
        meter,
        quotas,
        onClose: () => this.#sessions.delete(session),
      };
      const session: ServeSession = new ServeSession(
        socket,
        { limits: this.#session, isOnStandby, peer, direction },
        deps,
      );
      this.#sessions.add(session);
      return;
    }
    const target = `node ${peer.id}`;
    const session: CallSession = new CallSession(
      socket,
      { limits: this.#session, isOnStandby, peer, direction, target, defaultTimeoutMs: DEFAULT_TIMEOUT_MS },
      {
        clock,
        meter,
        quotas,
        onClose: () => {
          this.#sessions.delete(session);
          this.#reverse.remove(session);
        },
      },
    );
    this.#sessions.add(session);
    this.#reverse.add(session, clock.now());
  }

  #handleRefused(address: string, error: unknown): void {
    const refused = refusalOf(error);
    if (refused === undefined) {
      this.#deps.logger.debug('rpc connection closed during the handshake', { address, error: errorMessage(error) });
      return;
    }
    this.#meter.peerRefused(refused.reason);
    const level = this.#refusalLines.tryTake() ? 'warn' : 'debug';
    this.#deps.logger[level](`rpc peer ${address} refused: ${refused.sentence}`, { reason: refused.reason });
  }
}

function refusalOf(error: unknown): { readonly reason: RefusalReason; readonly sentence: string } | undefined {
  if (error instanceof Refusal) return { reason: error.reason, sentence: error.message };
  if (error instanceof PeerRefusedUs) {
    return { reason: 'authentication', sentence: `it refused this agent: ${JSON.stringify(error.message)}` };
  }
  const sentence = tlsReason(error);
  return sentence === undefined ? undefined : { reason: 'certificate', sentence };
}
