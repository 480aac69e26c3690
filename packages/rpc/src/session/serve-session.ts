import type { Clock, Logger, Timer } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { IncomingHttpHeaders, ServerHttp2Session, ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import { rpcError, type RpcError } from '../errors.js';
import type { Direction } from '../handshake/hello.js';
import type { RpcPeerIdentity } from '../handshake/peer-identity.js';
import type { EndpointTable } from '../method/endpoint-table.js';
import type { ResolvedSessionOptions } from '../options.js';
import { encodeFailure } from '../wire/failure.js';
import type { CallMeter, FrameRefusal } from './call-meter.js';
import { TIMEOUT_HEADER } from './call-session.js';
import type { ClientQuotas } from './client-quotas.js';
import { abandon, IncomingCall, isOpen } from './incoming-call.js';
import { keepAlive } from './keep-alive.js';
import { fitRequestWindow, openServingSession } from './session-settings.js';
import { Standby } from './standby.js';

export interface ServeSessionOptions {
  /** Shared by all sessions of an agent. */
  readonly limits: ResolvedSessionOptions;
  /** Whether HTTP/2 only starts with the first call. */
  readonly isOnStandby: boolean;
  readonly peer: RpcPeerIdentity;
  readonly direction: Direction;
}

export interface ServeSessionDeps {
  readonly endpoints: EndpointTable;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly meter: CallMeter;
  readonly quotas?: ClientQuotas;
  readonly onClose: () => void;
  /** Called for each call once the session is running out of stream ids. */
  readonly onExhausted?: () => void;
}

/** Metric label for unknown method names. */
const UNKNOWN = 'unknown';
/** Longer method names are truncated in replies and logs. */
const MAX_NAME_LENGTH = 100;
/** Longer deadlines are treated as none, because a timer cannot represent them. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

interface Refused {
  readonly reason: FrameRefusal;
  readonly error: RpcError;
}

/** The server side of an authenticated connection. */
export class ServeSession {
  readonly peer: RpcPeerIdentity;
  readonly #options: ServeSessionOptions;
  readonly #deps: ServeSessionDeps;
  readonly #onClosed: () => void;
  #link: ServerHttp2Session | Standby;
  /** Running handlers, including those whose callers have stopped, so that a caller cannot accumulate them. */
  #running = 0;
  /** Streams answered since the last sweep, and those answered in the interval before it. */
  #answered = new Set<ServerHttp2Stream>();
  #lingering = new Set<ServerHttp2Stream>();
  /** Only runs while an answered stream is open. */
  #sweeping: Timer | undefined;

  constructor(socket: Socket, options: ServeSessionOptions, deps: ServeSessionDeps) {
    this.peer = options.peer;
    this.#options = options;
    this.#deps = deps;
    this.#link = options.isOnStandby ? this.#standBy(socket) : this.#startHttp2(socket);
    this.#onClosed = deps.meter.sessionOpened(options.direction);
  }

  /** Whether closing the session would interrupt no call. */
  get isIdle(): boolean {
    return this.#running === 0 && this.#answered.size === 0 && this.#lingering.size === 0;
  }

  /** Closes the session. Handlers are aborted, and callers see a closed connection. */
  close(): void {
    if (this.#link instanceof Standby) this.#link.close();
    else this.#link.destroy();
  }

  #standBy(socket: Socket): Standby {
    const { clock, meter } = this.#deps;
    const onAwake = (): void => {
      this.#link = this.#startHttp2(socket);
    };
    return new Standby(
      socket,
      { side: 'callee', limits: this.#options.limits },
      { clock, meter, onAwake, onLost: () => this.#handleLost(), onClose: () => this.#handleClosed() },
    );
  }

  #startHttp2(socket: Socket): ServerHttp2Session {
    const { limits } = this.#options;
    const session = openServingSession(socket, limits.maxConcurrentCalls);
    session.on('stream', (stream, headers) => this.#serve(stream, headers));
    session.on('error', (error) => this.#deps.logger.debug('rpc session failed', { peer: this.peer, error }));
    session.on('close', () => this.#handleClosed());
    keepAlive(session, limits, this.#deps.clock, {
      onLost: () => this.#handleLost(),
      onRoundTrip: fitRequestWindow(session),
    });
    return session;
  }

  #handleLost(): void {
    this.#deps.meter.keepAliveLost();
    this.#deps.logger.warn('rpc session closed: the peer does not respond', { peer: this.peer });
    this.close();
  }

  #handleClosed(): void {
    this.#sweeping?.cancel();
    this.#onClosed();
    this.#deps.onClose();
  }

  #serve(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void {
    const { logger, clock, meter, endpoints, quotas } = this.#deps;
    const { peer } = this.#options;
    // Without this listener, a reset stream would cause an uncaught exception.
    stream.on('error', (error) => logger.debug('rpc stream failed', { peer, error }));
    stream.once('finish', () => this.#watch(stream));
    if ((stream.id ?? 0) > this.#options.limits.lastStreamId) this.#deps.onExhausted?.();
    const name = (headers[':path'] ?? '').slice(1, 1 + MAX_NAME_LENGTH);
    /** A refused stream has no call. A call may still have unsent data when its handler no longer runs. */
    const held: { call?: IncomingCall; isRunning: boolean } = { isRunning: false };
    const share = quotas?.open(peer, name, (error) => {
      // Only a reset frees a reply that the caller does not read.
      if ((held.call?.unsentBytes ?? stream.writableLength) > 0) abandon(stream);
      if (held.isRunning) held.call?.fail(error);
      this.#watch(stream);
    });
    stream.once('close', () => {
      this.#forget(stream);
      if (!held.isRunning) share?.release();
    });
    const timeoutMs = parseTimeout(headers[TIMEOUT_HEADER]);
    const endpoint = endpoints.get(name);
    const refused = this.#refusal(name, timeoutMs);
    if (refused !== undefined || endpoint === undefined) {
      this.#refuse(stream, endpoint === undefined ? UNKNOWN : name, refused as Refused);
      return;
    }
    this.#running += 1;
    held.isRunning = true;
    held.call = new IncomingCall(
      stream,
      { endpoint, peer, timeoutMs: timeoutMs as number | undefined },
      {
        clock,
        meter,
        share,
        onRefused: (error) => logger.warn('rpc call refused', { peer, error: error.message }),
        onFailed: (error) => logger.debug('rpc call failed', { method: name, peer, error: errorMessage(error) }),
        onDone: () => {
          this.#running -= 1;
          held.isRunning = false;
          if (stream.destroyed) share?.release();
        },
      },
    );
    held.call.receive();
  }

  #refusal(name: string, timeoutMs: number | undefined | 'malformed'): Refused | undefined {
    const endpoint = this.#deps.endpoints.get(name);
    if (endpoint === undefined) {
      const error = rpcError({ code: 'RPC_METHOD_UNKNOWN', method: name }, `rpc: can't find method ${name}`);
      return { reason: 'unknown-method', error };
    }
    const { role } = this.peer;
    if (!endpoint.method.callers.includes(role)) {
      const error = rpcError({ code: 'RPC_METHOD_NOT_ALLOWED', method: name }, `rpc: a ${role} may not call ${name}`);
      return { reason: 'not-allowed', error };
    }
    if (timeoutMs === 'malformed') {
      const error = rpcError(
        { code: 'RPC_MESSAGE_INVALID', method: name },
        `rpc: the deadline of ${name} is malformed`,
      );
      return { reason: 'malformed', error };
    }
    if (this.#running >= this.#options.limits.maxConcurrentCalls) {
      const error = rpcError({ code: 'RPC_TOO_MANY_CALLS', method: name }, `rpc: too many calls are running`);
      return { reason: 'too-many', error };
    }
    return undefined;
  }

  #refuse(stream: ServerHttp2Stream, label: string, { reason, error }: Refused): void {
    const { meter, logger } = this.#deps;
    meter.received(label).end(true);
    meter.frameRefused(reason);
    logger.warn('rpc call refused', { peer: this.peer, error: error.message });
    if (!isOpen(stream)) return;
    stream.resume();
    stream.respond({ ':status': 200 });
    stream.end(encodeFailure(error));
  }

  #watch(stream: ServerHttp2Stream): void {
    if (stream.destroyed) return;
    this.#answered.add(stream);
    this.#sweeping ??= this.#deps.clock.setTicker(this.#options.limits.stopGraceMs, () => this.#sweep());
  }

  #forget(stream: ServerHttp2Stream): void {
    this.#answered.delete(stream);
    this.#lingering.delete(stream);
    this.#stopSweepingIfDone();
  }

  /** Closes streams that the caller has left open for at least one interval after the reply. */
  #sweep(): void {
    for (const stream of this.#lingering) {
      this.#deps.meter.streamReset();
      abandon(stream);
    }
    this.#lingering = this.#answered;
    this.#answered = new Set();
    this.#stopSweepingIfDone();
  }

  #stopSweepingIfDone(): void {
    if (this.#answered.size > 0 || this.#lingering.size > 0) return;
    this.#sweeping?.cancel();
    this.#sweeping = undefined;
  }
}

function parseTimeout(header: string | string[] | undefined): number | undefined | 'malformed' {
  if (header === undefined) return undefined;
  if (typeof header !== 'string' || !/^\d{1,15}$/.test(header)) return 'malformed';
  const timeoutMs = Number(header);
  return timeoutMs > MAX_TIMEOUT_MS ? undefined : timeoutMs;
}
