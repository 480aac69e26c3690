import type { Clock, Logger, Timer } from '@steppe/runtime';
import { peerTimers, sharedLookup } from '@steppe/runtime/internal';
import { expiredOn } from '@steppe/runtime/tls/internal';
import { errorMessage, type Secret } from '@steppe/values';
import { connect as connectTcp, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { rpcError, type RefusalReason, type RpcError } from '../errors.js';
import { greetListener } from '../handshake/dialler-handshake.js';
import { ConnectionEnded, PeerRefusedUs } from '../handshake/handshake-channel.js';
import type { Direction } from '../handshake/hello.js';
import type { RpcIdentity, RpcPeerIdentity } from '../handshake/peer-identity.js';
import { Refusal, RPC_ON_HTTP } from '../handshake/refusal.js';
import { securityNow, type ConnectionSecurity, type RpcSecurity, type RpcTls } from '../handshake/security.js';
import { ALPN, contextOptions, tlsReason } from '../handshake/tls.js';
import type { CallMeter } from '../session/call-meter.js';

/** The other default ports of an agent. */
const OTHER_PORTS: Readonly<Record<string, string>> = { '4646': 'the HTTP API', '4648': 'gossip', '4649': 'etcd' };

export interface DiallerOptions {
  /** Timeout for connecting, including the handshake, in milliseconds. Nomad's `rpc.dial_timeout`. */
  readonly dialTimeoutMs: number;
}

export interface DiallerDeps {
  /** Read for each connection. */
  readonly self: () => RpcIdentity;
  readonly security: RpcSecurity;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly meter: CallMeter;
}

export interface Connection {
  readonly socket: Socket;
  readonly peer: RpcPeerIdentity;
  readonly isOnStandby: boolean;
}

export interface DialOptions {
  readonly address: string;
  readonly direction: Direction;
  /** Region that the server must belong to. Default: this agent's region. */
  readonly region?: string;
  /** Secret of this agent's node, for the direction `reverse`. */
  readonly nodeSecret?: Secret;
  /** Whether to offer standby, for the direction `reverse`. */
  readonly canStandBy?: boolean;
}

/** Opens authenticated connections to listeners. */
export class Dialler {
  readonly #options: DiallerOptions;
  readonly #deps: DiallerDeps;
  /** Sockets of pending dials. */
  readonly #dialling = new Set<Socket>();
  #isClosed = false;

  constructor(options: DiallerOptions, deps: DiallerDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** @throws RPC_UNREACHABLE, RPC_PEER_REFUSED */
  async dial({ address, direction, region, nodeSecret, canStandBy }: DialOptions): Promise<Connection> {
    const { security, clock } = this.#deps;
    const now = securityNow(security);
    const self = this.#deps.self();
    const expected = region ?? self.region;
    let socket: Socket | undefined;
    let timer: Timer | undefined;
    try {
      if (this.#isClosed) throw new Error('this agent is stopping');
      socket = openSocket(address, expected, now);
      this.#dialling.add(socket);
      socket.setNoDelay(true);
      const opened = socket;
      const expire = (): unknown => opened.destroy(Object.assign(new Error('i/o timeout'), { code: 'ETIMEDOUT' }));
      timer = peerTimers(clock).setTimer(this.#options.dialTimeoutMs, expire);
      await waitUntilConnected(socket, now.tls === undefined ? 'connect' : 'secureConnect');
      const proof = nodeSecret === undefined ? {} : { nodeSecret };
      const handshake = { self, direction, security: now, region: expected, canStandBy, ...proof };
      const { peer, isOnStandby } = await greetListener(socket, handshake);
      return { socket, peer, isOnStandby };
    } catch (error) {
      // A refusal closes the socket itself after it has told the peer.
      if (!(error instanceof Refusal)) socket?.destroy();
      throw this.#reportFailure(address, error, now);
    } finally {
      timer?.cancel();
      if (socket !== undefined) this.#dialling.delete(socket);
    }
  }

  /** Aborts pending dials and prevents new ones. Open connections are not affected. */
  close(): void {
    this.#isClosed = true;
    for (const socket of this.#dialling) socket.destroy(new Error('this agent is stopping'));
  }

  #reportFailure(address: string, error: unknown, { tls }: ConnectionSecurity): RpcError {
    const { meter, logger, clock } = this.#deps;
    const advice = dialAdvice(address, error, tls, clock.now());
    const refused = refusalOf(error);
    if (refused === undefined) {
      const reason = codeOf(error) === 'ECONNREFUSED' ? 'connect: connection refused' : errorMessage(error);
      const message = `dial tcp ${address}: ${reason}${advice}`;
      return rpcError({ code: 'RPC_UNREACHABLE', address, wasSent: false }, message, error);
    }
    const { reason } = refused;
    const sentence = `${refused.sentence}${advice}`;
    meter.peerRefused(reason);
    logger.warn(`rpc session with ${address} not opened: ${sentence}`, { reason });
    return rpcError({ code: 'RPC_PEER_REFUSED', address, reason }, `rpc: ${address}: ${sentence}`, error);
  }
}

function openSocket(address: string, region: string, { tls }: ConnectionSecurity): Socket {
  const { host, port } = splitAddress(address);
  if (tls === undefined) return connectTcp({ host, port, lookup: sharedLookup });
  return connectTls({
    host,
    port,
    lookup: sharedLookup,
    ...contextOptions(tls),
    // Node.js would drop the certificate and tell the peer nothing. `greetListener` refuses it before the hello.
    rejectUnauthorized: false,
    ALPNProtocols: [ALPN],
    servername: `server.${region}.nomad`,
    // The valid names depend on what the peer announces, so they are checked in the handshake.
    checkServerIdentity: () => undefined,
  });
}

function waitUntilConnected(socket: Socket, event: 'connect' | 'secureConnect'): Promise<void> {
  return new Promise((resolve, reject) => {
    // This listener stays: otherwise, a later error of the socket would crash the process.
    socket.on('error', reject);
    socket.once('close', () => reject(new Error('connection closed')));
    socket.once(event, () => resolve());
  });
}

function refusalOf(error: unknown): { readonly reason: RefusalReason; readonly sentence: string } | undefined {
  if (error instanceof Refusal) return { reason: error.reason, sentence: `refused, ${error.message}` };
  if (error instanceof PeerRefusedUs)
    return { reason: 'authentication', sentence: `it refused this agent: ${error.message}` };
  const sentence = tlsReason(error);
  return sentence === undefined ? undefined : { reason: 'certificate', sentence: `refused, ${sentence}` };
}

const codeOf = (error: unknown): string =>
  typeof error === 'object' && error !== null && 'code' in error ? String(error.code) : '';

/** @param address - `host:port`, with brackets around IPv6 addresses */
function splitAddress(address: string): { readonly host: string; readonly port: number } {
  const [, bracketed, plain, port = ''] = /^(?:\[([^\]]+)\]|([^:]+)):(\d{1,5})$/.exec(address) ?? [];
  return { host: bracketed ?? plain ?? '', port: Number(port) };
}

/** What to change after a failed dial, to be appended to its reason; empty if the reason says it all. */
function dialAdvice(address: string, error: unknown, tls: RpcTls | undefined, nowMs: number): string {
  if (error instanceof PeerRefusedUs) return ownCertificate(error, tls, nowMs);
  const reason = error instanceof Refusal ? error.message : tlsReason(error);
  // The peer has proved to be an RPC port, or its port is named as the cause.
  if (reason === RPC_ON_HTTP || (error instanceof Refusal && error.reason !== 'protocol')) return '';
  const port = address.slice(address.lastIndexOf(':') + 1);
  const other = OTHER_PORTS[port];
  if (other !== undefined) return ` (${port} is the default port of ${other}; that of RPC is 4647)`;
  const isReset = (error as NodeJS.ErrnoException).code === 'ECONNRESET';
  // A TLS listener drops a plain connection without an answer.
  if ((error instanceof ConnectionEnded || isReset) && tls === undefined) {
    return ' (does it require tls.rpc? Then this agent needs a tls block too)';
  }
  return '';
}

/** Names the file that the peer has objected to. */
function ownCertificate({ message }: PeerRefusedUs, tls: RpcTls | undefined, nowMs: number): string {
  if (tls?.certFile === undefined || !/^TLS failed|^the certificate/.test(message)) return '';
  // A TLS alert has only a code, so the expiry date is read from the certificate.
  const date = message.includes('expired on') ? undefined : expiredOn(tls.cert, nowMs);
  return `; tls.cert_file is ${tls.certFile}${date === undefined ? '' : `, which expired on ${date}`}`;
}
