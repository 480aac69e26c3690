import type { Clock, Logger, Timer } from '@steppe/runtime';
import { AsyncResource } from 'node:async_hooks';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { headBytes, InputQuota } from './input-quota.js';
import { rawResponse } from './raw-reply.js';
import { writeProgress } from './raw-socket.js';

/** Maximum size of a request line with its headers, and of those of all requests that wait on one connection. */
export const MAX_HEAD_BYTES = 128 * 1_024;
const MAX_OPEN_REQUESTS = 16;
const PIPELINE_FULL = `too many pipelined requests: the limit is ${MAX_OPEN_REQUESTS} open requests per connection, with ${MAX_HEAD_BYTES / 1_024} KiB of headers`;
/** Node.js allocates a buffer for each chunk, TLS record or TCP segment of a body, however small. */
const FRAGMENTS = { burst: 2_048, bytesEach: 64 };
const TOO_FRAGMENTED = `request body too fragmented: the limit is ${FRAGMENTS.burst} chunks, and one more for each ${FRAGMENTS.bytesEach} bytes`;
const SWEEP_MS = 10_000;
/** Marks a response that has a guard, because it may pass both a listener and a mounted API. */
const GUARDED = Symbol('guarded');

/** The time limit of each wait for the peer. */
const WAITS = {
  head: { maxMs: 60_000, reason: 'the request headers were not complete within 60 seconds' },
  body: { maxMs: 30_000, reason: 'the request body was not complete 30 seconds after the response' },
  response: { maxMs: 60_000, reason: 'the client has read nothing of a response for 60 seconds' },
  // Streams have backpressure and hold little, and their reader may be a pager.
  stream: { maxMs: 3_600_000, reason: 'the client has read nothing of a stream for an hour' },
} as const;
type Wait = keyof typeof WAITS;

interface Connection {
  /** Oldest first. */
  readonly open: ServerResponse[];
  /** Whether every request of the connection passes this guard, so that other bytes are unfinished headers. */
  isExclusive: boolean;
  /** `bytesRead` of the socket at the end of the last request. */
  bytesHandled: number;
  /** A request that was answered before the end of its body, which is being discarded. */
  unfinished: IncomingMessage | undefined;
  /** Shared by the bodies of pipelined requests. */
  fragmentsLeft: number;
  stall: { readonly state: string; readonly sinceMs: number } | undefined;
}

interface ConnectionGuardDeps {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Bounds what the peer of an HTTP connection can make an agent hold. One sweep replaces a timer for each request. */
export class ConnectionGuard {
  readonly #deps: ConnectionGuardDeps;
  readonly #connections = new Map<Socket, Connection>();
  readonly #input = new InputQuota((socket, reason) => this.#refuse(socket, reason));
  #sweeps: Timer | undefined;

  constructor(deps: ConnectionGuardDeps) {
    this.#deps = deps;
  }

  /** Declares whether all input of a connection consists of requests for {@link serve}. */
  setExclusive(socket: Socket, isExclusive: boolean): void {
    if (!socket.destroyed) this.#track(socket).isExclusive = isExclusive;
  }

  openResponses(socket: Socket): readonly ServerResponse[] {
    return [...(this.#connections.get(socket)?.open ?? [])];
  }

  busySockets(): readonly Socket[] {
    return [...this.#connections].filter(([, { open }]) => open.length > 0).map(([socket]) => socket);
  }

  /** The connections that wait for their next request. */
  *idleSockets(): Iterable<Socket> {
    for (const [socket, { open, isExclusive, unfinished }] of this.#connections) {
      if (isExclusive && open.length === 0 && unfinished === undefined) yield socket;
    }
  }

  /**
   * Calls `handle` once the earlier responses of the connection have been sent. Node.js would run pipelined requests at
   * once, buffer their responses, and not tell them of a disconnect.
   */
  serve(request: IncomingMessage, response: ServerResponse, handle: () => void): void {
    const { socket } = request;
    if (socket.destroyed) return;
    if (GUARDED in response) return handle();
    (response as { [GUARDED]?: true })[GUARDED] = true;
    const connection = this.#track(socket);
    const { open } = connection;
    if (open.length === 0) connection.fragmentsLeft = FRAGMENTS.burst;
    open.push(response);
    this.#input.chargeRequest(response);
    if (socket.destroyed) return;
    if (isBodyPending(request)) this.#meterBody(request, response, connection);
    // Faster than `once`, and there is only one such event.
    response.on('close', () => {
      // Only pipelining leaves several open.
      if (open.at(-1) === response) open.pop();
      else if (open.includes(response)) open.splice(open.indexOf(response), 1);
      this.#input.releaseRequest(socket, response);
      if (request.complete) return markHandled(socket, connection);
      connection.unfinished = request;
      request.once('end', () => markHandled(socket, connection));
    });
    if (response.socket !== null) return handle();
    const [, ...waiting] = open;
    if (open.length > MAX_OPEN_REQUESTS || waiting.reduce((sum, { req }) => sum + headBytes(req), 0) > MAX_HEAD_BYTES) {
      return this.#refuse(socket, PIPELINE_FULL);
    }
    // The event comes in the async context of the previous request.
    const proceed = AsyncResource.bind(() => void (socket.destroyed || handle()));
    response.once('socket', () => queueMicrotask(proceed));
  }

  /** Forgets all connections, and leaves them open. */
  stop(): void {
    this.#connections.clear();
    this.#sweeps?.cancel();
    this.#sweeps = undefined;
  }

  #meterBody(request: IncomingMessage, response: ServerResponse, connection: Connection): void {
    const { socket } = request;
    const push = request.push.bind(request);
    let [bytes, unread] = [0, 0];
    // No event reports a fragment without consuming it.
    request.push = (fragment: Buffer | null): boolean => {
      if (socket.destroyed) return false;
      if (fragment === null) return push(fragment);
      bytes += fragment.length;
      unread = request.readableLength === 0 ? 1 : unread + 1;
      if (connection.open.includes(response)) this.#input.chargeRequest(response, bytes, unread);
      const earned = fragment.length / FRAGMENTS.bytesEach;
      connection.fragmentsLeft = Math.min(FRAGMENTS.burst, connection.fragmentsLeft + earned - 1);
      if (connection.fragmentsLeft >= 0) return push(fragment);
      const canRefuse = response.socket !== null && !response.headersSent;
      this.#close(socket, TOO_FRAGMENTED, canRefuse ? '400 Bad Request' : undefined);
      return false;
    };
    // Node.js would discard a body that nobody has begun to read without counting its fragments.
    request.read(0);
    response.once('finish', () => request.resume());
  }

  #track(socket: Socket): Connection {
    let connection = this.#connections.get(socket);
    if (connection !== undefined) return connection;
    connection = {
      open: [],
      isExclusive: false,
      bytesHandled: 0,
      unfinished: undefined,
      fragmentsLeft: 0,
      stall: undefined,
    };
    this.#connections.set(socket, connection);
    this.#sweeps ??= this.#deps.clock.setTicker(SWEEP_MS, () => this.#sweep());
    socket.once('close', () => {
      this.#connections.delete(socket);
      this.#input.releaseConnection(socket);
      if (this.#connections.size === 0) this.stop();
    });
    return connection;
  }

  #sweep(): void {
    const nowMs = this.#deps.clock.monotonic();
    for (const [socket, connection] of this.#connections) {
      const wait = socket.destroyed ? undefined : currentWait(socket, connection);
      const unfinishedBytes = wait === 'head' ? socket.bytesRead - connection.bytesHandled : 0;
      this.#input.chargeUnfinishedHead(socket, Math.min(unfinishedBytes, MAX_HEAD_BYTES));
      if (wait === undefined) {
        connection.stall = undefined;
        continue;
      }
      const state = `${wait} ${writeProgress(socket)}`;
      if (connection.stall?.state !== state) connection.stall = { state, sinceMs: nowMs };
      if (nowMs - connection.stall.sinceMs < WAITS[wait].maxMs) continue;
      this.#close(socket, WAITS[wait].reason, wait === 'head' ? '408 Request Timeout' : undefined);
    }
  }

  #refuse(socket: Socket, reason: string): void {
    const [first] = this.openResponses(socket);
    // The client takes the refusal for the response to its oldest request, so that must not be a running write.
    const canRefuse =
      first === undefined || (first.socket !== null && !first.headersSent && first.req.method === 'GET');
    this.#close(socket, reason, canRefuse ? '429 Too Many Requests' : undefined);
  }

  #close(socket: Socket, reason: string, status: string | undefined): void {
    this.#deps.logger.warn('closed a connection', { address: socket.remoteAddress ?? '', reason });
    if (status !== undefined && socket.writable) socket.write(rawResponse(status, 'text/plain; charset=utf-8', reason));
    socket.destroy();
  }
}

function markHandled(socket: Socket, connection: Connection): void {
  connection.bytesHandled = socket.bytesRead;
  if (connection.unfinished?.complete === true) connection.unfinished = undefined;
}

function currentWait(socket: Socket, { open, unfinished, isExclusive, bytesHandled }: Connection): Wait | undefined {
  const [response] = open;
  if (response !== undefined) {
    if (socket.writableLength === 0) return undefined;
    return response.writableEnded ? 'response' : 'stream';
  }
  if (unfinished?.complete === false) return 'body';
  return isExclusive && socket.bytesRead > bytesHandled ? 'head' : undefined;
}

const isBodyPending = ({ complete, headers }: IncomingMessage): boolean =>
  !complete && (headers['transfer-encoding'] !== undefined || Number(headers['content-length']) > 0);
