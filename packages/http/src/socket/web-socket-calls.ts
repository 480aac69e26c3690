import { JSON_OBJECT, tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { Clock } from '@steppe/runtime';
import { LineSplitter } from '@steppe/runtime/internal';
import { errorMessage, Secret } from '@steppe/values';
import { randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import type { WebSocket, WebSocketServer } from 'ws';
import type { RequestPipeline } from '../pipeline/request-pipeline.js';
import { hasHost, proxiedHost, type BrowserRequest, type OriginGuard } from '../access/origin-guard.js';
import { takeDetour } from '../hosting/handshake-path.js';
import { respondUnavailable } from '../hosting/mounted-api.js';
import type { RequestHandler } from '../hosting/request-handler.js';
import { encodeReply } from '../reply/encode-reply.js';
import { connectionOf, type ReceivedCall } from '../request/api-call.js';
import { presentedToken } from '../request/presented-token.js';
import { Query } from '../request/query.js';
import { routeFor, type PathMatch, type RouteTable } from '../routing/route-table.js';
import type { MessageQueue } from './message-queue.js';
import { afterEarlierResponses, ignoreErrors, UpgradeResponse } from './upgrade-response.js';
import { WebSocketInput } from './web-socket-input.js';
import loadWs from './load-ws.cjs';

export interface WebSocketCallsDeps {
  readonly table: RouteTable;
  readonly pipeline: RequestPipeline;
  readonly origins: OriginGuard;
  readonly clock: Clock;
}

/** A handshake on its way through middleware. */
interface Handshake {
  readonly reply: UpgradeResponse;
  readonly socket: Duplex;
  readonly head: Buffer;
}

/**
 * All agents of a process share this map, because an app can route a handshake to an agent other than the one whose
 * listener has accepted it.
 */
const HANDSHAKES = new WeakMap<IncomingMessage, Handshake>();

type UpgradeRequest = BrowserRequest & Pick<IncomingMessage, 'socket'> & { readonly url: string };

const CROSS_ORIGIN =
  'cross-origin WebSocket connections are not allowed; a proxy must keep the Host header, or send X-Forwarded-Host to an app with "trust proxy"';

/** Maximum size of a client message and of a close reason, in bytes. */
const MAX_MESSAGE = 1024 * 1024;
const MAX_REASON = 123;
/** Timeout for the first message, which carries the token. */
const HANDSHAKE_MS = 10_000;

const [NORMAL_CLOSURE, POLICY_VIOLATION, INTERNAL_ERROR] = [1_000, 1_008, 1_011];

/**
 * Serves routes that exchange messages over a WebSocket. To a route, the messages of the client are the body of its
 * request, and each line of its reply is a message. These requests are therefore authorized and forwarded like all
 * others.
 */
export class WebSocketCalls {
  readonly #deps: WebSocketCallsDeps;
  #server: WebSocketServer | undefined;
  readonly #open = new Set<AbortController>();
  #isStopped = false;

  constructor(deps: WebSocketCallsDeps) {
    this.#deps = deps;
  }

  /** Whether an upgrade asks for a WebSocket of the API. @param url - without the path at which the API is mounted */
  isHandshake(request: IncomingMessage, url: string): boolean {
    const { table } = this.#deps;
    const isWebSocket = request.headers.upgrade?.toLowerCase() === 'websocket';
    return isWebSocket && takesWebSockets(table.match(pathOf(url)));
  }

  /** Passes a handshake to `handler` as an ordinary request, which middleware can answer before it reaches {@link accept}. */
  begin(request: IncomingMessage, socket: Duplex, head: Buffer, handler: RequestHandler): void {
    ignoreErrors(socket);
    afterEarlierResponses(request.socket, () => {
      const reply = new UpgradeResponse(request, socket);
      HANDSHAKES.set(request, { reply, socket, head });
      handler(request, reply.response);
    });
  }

  /** Answers a handshake that has reached its route. @returns false, with no side effect, for any other request */
  accept(request: IncomingMessage, match: PathMatch): boolean {
    const handshake = HANDSHAKES.get(request);
    if (handshake === undefined || !takesWebSockets(match)) return false;
    if (takeDetour(request)) return true;
    const { reply, socket, head } = handshake;
    const { url = '/' } = request;
    const origin = request.headers.origin ?? request.headers['sec-websocket-origin']?.toString();
    // A page cannot add headers to a handshake, so it cannot pose as the proxy.
    const host = proxiedHost(request);
    const headers = hasHost(origin, host) ? { ...request.headers, host } : request.headers;
    // Middleware has refused it, and called `next` all the same.
    if (reply.response.headersSent) return true;
    if (this.#isStopped) respondUnavailable(reply.response, 'has stopped');
    // Any page can open a WebSocket to any host, and an agent without ACLs would let it run commands. Programs send no origin.
    else if (origin !== undefined && !hasHost(origin, headers.host)) refuse(reply.response, 403, CROSS_ORIGIN);
    else {
      const upgrade = { url, method: 'GET', headers, socket: request.socket };
      this.#server ??= this.#createServer();
      this.#server.handleUpgrade(request, socket, head, (client) => void this.#serve(upgrade, match, client, socket));
    }
    return true;
  }

  #createServer(): WebSocketServer {
    const options = { noServer: true, maxPayload: MAX_MESSAGE, perMessageDeflate: false, autoPong: false };
    return new (loadWs().WebSocketServer)(options)
      .on('headers', (lines, request) => lines.push(...(HANDSHAKES.get(request)?.reply.switchProtocols() ?? [])))
      .on('wsClientError', ({ message }, _socket, request) => {
        const response = HANDSHAKES.get(request)?.reply.response.setHeader('Sec-WebSocket-Version', '13, 8');
        if (response !== undefined) refuse(response, request.method === 'GET' ? 400 : 405, message);
      });
  }

  stop(): void {
    this.#isStopped = true;
    for (const end of this.#open) end.abort(new Error('the agent is stopping'));
  }

  /** Never rejects. */
  async #serve(upgrade: UpgradeRequest, match: PathMatch, client: WebSocket, socket: Duplex): Promise<void> {
    const { headers, url } = upgrade;
    const { pipeline, origins } = this.#deps;
    const connection = connectionOf(upgrade);
    const end = new AbortController();
    this.#open.add(end);
    const input = new WebSocketInput(client, socket, this.#deps.clock);
    const { messages } = input;
    client.on('close', () => end.abort(new Error('the caller disconnected')));
    // A close event follows.
    client.on('error', () => undefined);
    try {
      const query = new Query(url.slice(pathOf(url).length + 1));
      const sent = query.get('ws_handshake') === 'true' ? await this.#handshake(messages) : undefined;
      // Middleware with a login of its own sets the header for browsers too.
      const token = sent ?? presentedToken(headers);
      const call = { ...callOf(url, { token, messages, signal: end.signal }), connection };
      const route = routeFor(match, call.method);
      const rejection = route && origins.check(upgrade, route, call);
      const reply =
        rejection === undefined ? await pipeline.handle(call, match, query) : pipeline.reject(call, match, rejection);
      const { status, body } = encodeReply(reply, { pretty: false, signal: () => end.signal });
      if (status === 200) {
        input.accept();
        await sendLines(client, body);
      }
      close(
        client,
        status === 200 ? NORMAL_CLOSURE : status < 500 ? POLICY_VIOLATION : INTERNAL_ERROR,
        status === 200 ? '' : await readText(body),
      );
    } catch (error) {
      close(client, error instanceof HandshakeError ? POLICY_VIOLATION : INTERNAL_ERROR, errorMessage(error));
    } finally {
      input.end();
      this.#open.delete(end);
      end.abort(new Error('the request has ended'));
    }
  }

  /** Browsers cannot set headers, so they send the token first. */
  async #handshake(messages: MessageQueue): Promise<Secret | undefined> {
    const timer = this.#deps.clock.setTimer(HANDSHAKE_MS, () => messages.end());
    const { value } = await messages.next();
    timer.cancel();
    const { auth_token: token, version } = tryDecodeJson(JSON_OBJECT, Buffer.from(value ?? []).toString()) ?? {};
    if (version !== 1) throw new HandshakeError(`unexpected handshake value: ${String(version)}`);
    return typeof token === 'string' && token !== '' ? new Secret(token) : undefined;
  }
}

class HandshakeError extends Error {}

const pathOf = (url: string): string => url.split('?', 1)[0] ?? '/';

function callOf(
  url: string,
  given: { readonly token: Secret | undefined; readonly messages: MessageQueue; readonly signal: AbortSignal },
): ReceivedCall {
  const { messages, signal, token } = given;
  return {
    id: randomUUID(),
    method: 'GET',
    url,
    token,
    header: (name) => (name === 'upgrade' ? 'websocket' : ''),
    hops: 0,
    signal,
    chunks: () => messages,
  };
}

/** Sends each line as a message, with backpressure. */
async function sendLines(client: WebSocket, body: AsyncIterable<Uint8Array>): Promise<void> {
  const lines = new LineSplitter();
  for await (const chunk of body) for (const line of lines.push(chunk)) await send(client, line);
}

const send = (client: WebSocket, text: string): Promise<void> =>
  new Promise((resolve, reject) => client.send(text, (error) => (error instanceof Error ? reject(error) : resolve())));

async function readText(body: AsyncIterable<Uint8Array>): Promise<string> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of body) chunks.push(chunk);
  return Buffer.concat(chunks).toString('utf8').trim();
}

/** @param reason - truncated to fit in a close frame */
function close(client: WebSocket, code: number, reason: string): void {
  let text = reason.slice(0, MAX_REASON);
  while (Buffer.byteLength(text) > MAX_REASON) text = text.slice(0, -1);
  if (client.readyState === client.OPEN) client.close(code, text);
}

const takesWebSockets = (match: PathMatch | undefined): boolean =>
  match?.entry.routes.some(({ webSocket = false }) => webSocket) === true;

function refuse(response: ServerResponse, status: number, text: string): void {
  response.statusCode = status;
  response.setHeader('Content-Type', 'text/plain; charset=utf-8').end(text);
}
