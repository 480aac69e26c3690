import type { Clock, Logger, Metrics, Phase, Startable, Timer } from '@steppe/runtime';
import { FairQuota, peerTimers, REQUEST_SLICER } from '@steppe/runtime/internal';
import { allowPartialChains } from '@steppe/runtime/tls/internal';
import { errorMessage, SteppeError } from '@steppe/values';
import { joinHostPort } from '@steppe/values/internal';
import {
  createServer as createHttpServer,
  type IncomingMessage,
  type Server as HttpServer,
  type ServerOptions,
  type ServerResponse,
} from 'node:http';
import { createServer as createHttpsServer, Server as HttpsServer } from 'node:https';
import { createServer as createTcpServer, type AddressInfo, type Server as TcpServer, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { createSecureContext, TLSSocket, type TlsOptions } from 'node:tls';
import { HTTP_METRICS } from '../metrics.js';
import type { RequestHandler } from '../hosting/request-handler.js';
import type { UpgradeHandler } from '../socket/upgrade-handler.js';
import { declineUpgrade } from '../socket/decline-upgrade.js';
import { ConnectionGuard, MAX_HEAD_BYTES } from './connection-guard.js';
import { ConnectionLimiter } from './connection-limiter.js';
import { ConnectionMistakes } from './connection-mistakes.js';
import { PortCopies } from './port-copies.js';
import { rawResponse } from './raw-reply.js';
import { rawSocket } from './raw-socket.js';
import { ReadBrake } from './read-brake.js';
import { loadTlsOptions, type TlsSettings } from './tls-settings.js';

export interface HttpListenerOptions {
  /** IP addresses, one TCP listener each. */
  readonly hosts: readonly string[];
  /** 0 picks a free port per host. */
  readonly port: number;
  readonly tls: TlsSettings | undefined;
  /** `limits.http_max_conns_per_client`; 0 is unlimited. */
  readonly maxConnectionsPerClient: number;
  /** Limits the connections from all addresses together. By default there is no limit. */
  readonly maxConnections?: number | undefined;
  /** `limits.https_handshake_timeout`, milliseconds: covers the handshake and the first request; 0 disables it. */
  readonly handshakeTimeoutMs: number;
}

export interface HttpListenerDeps {
  readonly handler: RequestHandler;
  /** Handles WebSocket upgrades. By default, all are declined. */
  readonly onUpgrade?: UpgradeHandler;
  /** Responds to requests that the HTTP parser rejects. */
  readonly onParseError: (error: Error, socket: Duplex) => void;
  /** Gets each connection with a verified client certificate, and closes it if that is revoked. */
  readonly onClientCertificate?: ((socket: TLSSocket) => void) | undefined;
  /** Ends live streams so that their connections can close. */
  readonly onStop: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

const MAX_HEADERS = 256;
/** First byte of a TLS handshake record. */
const TLS_HANDSHAKE = 0x16;
/** Detects disconnected readers of idle streams. */
const KEEP_ALIVE_MS = 15_000;
/** Grace period for in-flight responses when the agent stops. */
const DRAIN_MS = 1_000;

const CONNECTIONS_REFUSED = 'Your IP is issuing too many concurrent connections, please rate limit your calls\n';
const PLAIN_ON_TLS = 'HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n';

/**
 * Accepts connections on every configured address. It manages the sockets, their limits and TLS. The HTTP servers
 * behind it do not listen themselves, so TLS can be reloaded or switched without closing the port.
 */
export class HttpListener implements Startable {
  readonly name = 'http';
  readonly phase: Phase = 'listen';
  readonly #options: HttpListenerOptions;
  readonly #deps: HttpListenerDeps;
  readonly #limiter: ConnectionLimiter;
  readonly #total: FairQuota;
  readonly #mistakes: ConnectionMistakes;
  readonly #listeners: TcpServer[] = [];
  readonly #copies: PortCopies[] = [];
  readonly #sockets = new Set<Socket>();
  readonly #guard: ConnectionGuard;
  readonly #brake: ReadBrake;
  readonly #handshakes = new Map<Socket, Timer>();
  #protocol: HttpServer | HttpsServer | undefined;
  #tls: TlsOptions | undefined;

  constructor(options: HttpListenerOptions, deps: HttpListenerDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#limiter = new ConnectionLimiter({ limit: options.maxConnectionsPerClient }, deps);
    this.#total = new FairQuota({ total: options.maxConnections ?? Number.POSITIVE_INFINITY });
    this.#guard = new ConnectionGuard(deps);
    this.#brake = new ReadBrake({ clock: deps.clock, idleSockets: () => this.#guard.idleSockets() });
    this.#mistakes = new ConnectionMistakes(deps);
  }

  /** The bound addresses. */
  get addresses(): readonly { readonly host: string; readonly port: number }[] {
    return this.#listeners.map((listener) => {
      const { address, port } = listener.address() as AddressInfo;
      return { host: address, port };
    });
  }

  async start(): Promise<void> {
    try {
      await this.reloadTls(this.#options.tls);
      for (const host of this.#options.hosts) this.#listeners.push(await this.#listen(host));
    } catch (error) {
      throw new SteppeError({ code: 'HTTP_LISTEN_FAILED' }, `Error starting http server: ${errorMessage(error)}`, {
        cause: error,
      });
    }
  }

  /** Applies TLS settings to new connections; existing ones keep theirs. Nothing changes if a file is unusable. */
  async reloadTls(settings: TlsSettings | undefined): Promise<void> {
    const tls = settings === undefined ? undefined : await loadTlsOptions(settings);
    this.#protocol = this.#createProtocolServer(tls);
    this.#tls = tls;
  }

  async stop(): Promise<void> {
    const closed = this.#listeners.map((listener) => new Promise<void>((resolve) => listener.close(() => resolve())));
    closed.push(...this.#copies.map((copies) => copies.close()));
    // A listener waits only for the connections that it has accepted itself.
    for (const socket of this.#sockets) closed.push(new Promise((resolve) => socket.once('close', () => resolve())));
    this.#deps.onStop();
    const drain = this.#deps.clock.setTimer(DRAIN_MS, () => this.#destroySockets());
    // Idle connections are closed immediately.
    const busy = new Set(this.#guard.busySockets().map(rawSocket));
    for (const socket of this.#sockets) if (!busy.has(socket)) socket.destroy();
    await Promise.all(closed);
    drain.cancel();
    this.#guard.stop();
  }

  #destroySockets(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  #listen(host: string): Promise<TcpServer> {
    const { port } = this.#options;
    const createServer = (): TcpServer =>
      createTcpServer({ noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_MS }, (socket) => {
        copies.noteAccepted();
        this.#accept(socket);
      });
    const listener = createServer();
    const copies: PortCopies = new PortCopies(listener, { ...this.#deps, createServer });
    this.#copies.push(copies);
    return new Promise((resolve, reject) => {
      listener.once('error', (error: NodeJS.ErrnoException) => {
        const address = joinHostPort(host, port);
        const reason = error.code === 'EADDRINUSE' ? 'bind: address already in use' : error.message;
        reject(new Error(`listen tcp ${address}: ${reason}`, { cause: error }));
      });
      listener.listen(port, host, () => resolve(listener));
    });
  }

  #accept(socket: Socket): void {
    // Without an error handler, an error on a socket that is not read yet would end the process.
    socket.on('error', (error) => this.#deps.logger.trace('connection failed', { error }));
    const address = socket.remoteAddress ?? '';
    const admission = this.#limiter.admit(address);
    if (admission !== 'admitted') {
      this.#deps.metrics.incrCounter(HTTP_METRICS.httpRefused);
      this.#reject(socket, admission === 'refused');
      return;
    }
    const share = this.#total.open(address, (limit) => {
      this.#deps.logger.warn('closed a connection', { address, reason: `the limit is ${limit} connections in total` });
      socket.destroy();
    });
    share.resize(1);
    this.#sockets.add(socket);
    this.#countConnections();
    socket.once('close', () => {
      this.#sockets.delete(socket);
      this.#countConnections();
      this.#limiter.release(address);
      share.release();
    });
    if (this.#tls === undefined) this.#protocol?.emit('connection', socket);
    else this.#acceptTls(socket);
  }

  #countConnections(): void {
    this.#deps.metrics.setGauge(HTTP_METRICS.httpConnections, this.#sockets.size);
  }

  #acceptTls(socket: Socket): void {
    this.#limitHandshake(socket);
    socket.once('close', () => this.#endHandshake(socket));
    socket.once('readable', () => {
      const first = socket.read(1) as Buffer | null;
      if (first === null) return;
      if (first[0] !== TLS_HANDSHAKE) {
        const rest = (socket.read() as Buffer | null) ?? Buffer.alloc(0);
        this.#mistakes.reportWrongProtocol(socket.remoteAddress ?? '', Buffer.concat([first, rest]), true);
        socket.end(PLAIN_ON_TLS);
        return;
      }
      socket.unshift(first);
      if (REQUEST_SLICER.isOver) void this.#deferHandshake(socket);
      else this.#protocol?.emit('connection', socket);
    });
  }

  /**
   * Defers a TLS handshake to a later time slice, because each takes milliseconds and hundreds may be due at once. The
   * wait does not count towards the caller's timeout.
   */
  async #deferHandshake(socket: Socket): Promise<void> {
    // A reload may turn TLS off meanwhile.
    const protocol = this.#protocol;
    this.#endHandshake(socket);
    await REQUEST_SLICER.next('handshake');
    if (socket.destroyed) return;
    this.#limitHandshake(socket);
    protocol?.emit('connection', socket);
  }

  #limitHandshake(socket: Socket): void {
    const { handshakeTimeoutMs } = this.#options;
    if (handshakeTimeoutMs <= 0) return;
    const timer = peerTimers(this.#deps.clock).setTimer(handshakeTimeoutMs, () => socket.destroy());
    this.#handshakes.set(socket, timer);
  }

  #endHandshake(socket: Socket): void {
    if (this.#handshakes.size === 0) return;
    const raw = rawSocket(socket);
    this.#handshakes.get(raw)?.cancel();
    this.#handshakes.delete(raw);
  }

  #reject(socket: Socket, withReply: boolean): void {
    if (!withReply) {
      socket.destroy();
      return;
    }
    // Rejected connections are not counted, so their peers must not be able to keep them open.
    const timer = this.#deps.clock.setTimer(DRAIN_MS, () => socket.destroy());
    socket.once('close', () => timer.cancel());
    const reply = rawResponse('429 Too Many Requests', 'text/plain', CONNECTIONS_REFUSED);
    if (this.#tls === undefined) {
      socket.end(reply);
      socket.resume();
      return;
    }
    const secure = new TLSSocket(socket, { isServer: true, secureContext: createSecureContext(this.#tls) });
    secure.on('error', () => socket.destroy());
    secure.once('secure', () => secure.end(reply));
    secure.resume();
  }

  #createProtocolServer(tls: TlsOptions | undefined): HttpServer | HttpsServer {
    const options: ServerOptions = {
      maxHeaderSize: MAX_HEAD_BYTES,
      // Node.js enforces no request timeouts for a server that does not listen: the guard and the pipeline do. Idle
      // connections are limited per client.
      requestTimeout: 0,
      headersTimeout: 0,
      keepAliveTimeout: 0,
    };
    const handler: RequestHandler = (request, response) => this.#serve(request, response);
    const server =
      tls === undefined ? createHttpServer(options, handler) : createHttpsServer({ ...options, ...tls }, handler);
    if (server instanceof HttpsServer && tls?.requestCert === true) allowPartialChains(server);
    // Node.js silently drops further headers, so one more is kept to detect them.
    server.maxHeadersCount = MAX_HEADERS + 1;
    server.on(tls === undefined ? 'connection' : 'secureConnection', (socket: Socket) => {
      this.#guard.setExclusive(socket, true);
      socket.on('end', this.#brake.noteRead).on('error', this.#brake.noteRead);
    });
    if (tls?.requestCert === true)
      server.on('secureConnection', (socket: TLSSocket) => this.#deps.onClientCertificate?.(socket));
    server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      this.#endHandshake(request.socket);
      if (hasTooManyHeaders(request)) return void socket.destroy();
      if (this.#deps.onUpgrade?.(request, socket, head) === true) this.#guard.setExclusive(request.socket, false);
      else declineUpgrade(server, request, socket, head);
    });
    server.on('clientError', (error, socket) => this.#rejectMalformed(error, socket));
    server.on('connect', (request, socket) => this.#rejectMalformed(new UnsupportedMethod(request.url ?? ''), socket));
    // First, because Node.js closes the socket, and with it forgets the address.
    server.prependListener('tlsClientError', (error: NodeJS.ErrnoException, socket: TLSSocket) => {
      this.#deps.logger.debug('tls handshake failed', { error });
      // An error code, although it is typed as an `Error`.
      const verification = socket.authorizationError as unknown as string | null;
      this.#mistakes.reportHandshakeFailure(rawSocket(socket).remoteAddress ?? '', verification ?? error.code ?? '');
    });
    return server;
  }

  #serve(request: IncomingMessage, response: ServerResponse): void {
    this.#endHandshake(request.socket);
    this.#guard.serve(request, response, () => {
      if (!hasTooManyHeaders(request)) return this.#deps.handler(request, response);
      response.writeHead(431, { 'Content-Type': 'text/plain; charset=utf-8', Connection: 'close' });
      response.end(`too many request headers: the limit is ${MAX_HEADERS}`);
    });
    this.#brake.noteRead();
  }

  /** Closes the connection if a reply is being sent, because an error reply would end up in the middle of it. */
  #rejectMalformed(error: Error & { readonly rawPacket?: Buffer }, socket: Duplex): void {
    if (error.rawPacket)
      this.#mistakes.reportWrongProtocol((socket as Socket).remoteAddress ?? '', error.rawPacket, false);
    const responses = this.#guard.openResponses(socket as Socket);
    if (responses.some(({ headersSent, writableEnded }) => headersSent && !writableEnded)) socket.destroy();
    else this.#deps.onParseError(error, socket);
  }
}

/** Node.js reports `CONNECT` as a separate event instead of a request. */
export class UnsupportedMethod extends Error {
  readonly path: string;

  constructor(path: string) {
    super('method not supported');
    this.path = path;
  }
}

const hasTooManyHeaders = ({ rawHeaders }: IncomingMessage): boolean => rawHeaders.length > 2 * MAX_HEADERS;
