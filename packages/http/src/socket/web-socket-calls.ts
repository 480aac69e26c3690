import { JSON_OBJECT, tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { Clock } from '@steppe/runtime';
import { errorMessage, Secret } from '@steppe/values';
import { randomUUID } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { WebSocket, WebSocketServer } from 'ws';
import type { RequestPipeline } from '../pipeline/request-pipeline.js';
import type { BrowserRequest, OriginGuard } from '../access/origin-guard.js';
import { encodeReply } from '../reply/encode-reply.js';
import { connectionOf, type ReceivedCall } from '../request/api-call.js';
import { presentedToken } from '../request/presented-token.js';
import { Query } from '../request/query.js';
import { routeFor, type PathMatch, type RouteTable } from '../routing/route-table.js';
import type { MessageQueue } from './message-queue.js';
import type { UpgradeHandler } from './upgrade-handler.js';
import { WebSocketInput } from './web-socket-input.js';
import loadWs from './load-ws.cjs';

export interface WebSocketCallsDeps {
  readonly table: RouteTable;
  readonly pipeline: RequestPipeline;
  readonly origins: OriginGuard;
  readonly clock: Clock;
}

type UpgradeRequest = BrowserRequest & Pick<IncomingMessage, 'socket'> & { readonly url: string };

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

  constructor(deps: WebSocketCallsDeps) {
    this.#deps = deps;
  }

  /** @param prefix - where the API is mounted; empty for the root */
  createHandlerAt(prefix: string): UpgradeHandler {
    const mountedAt = prefix.replace(/(?<!\/)\/+$/, '');
    return (request, socket, head) => {
      const whole = request.url ?? '/';
      const url = whole.startsWith(`${mountedAt}/`) ? whole.slice(mountedAt.length) : undefined;
      const match = url === undefined ? undefined : this.#deps.table.match(pathOf(url));
      const isWebSocket = request.headers.upgrade?.toLowerCase() === 'websocket';
      if (url === undefined || match === undefined || !isWebSocket) return false;
      if (match.entry.routes.every(({ webSocket = false }) => !webSocket)) return false;
      const upgrade = { url, method: 'GET', headers: request.headers, socket: request.socket };
      this.#server ??= createServer();
      this.#server.handleUpgrade(request, socket, head, (client) => void this.#serve(upgrade, match, client, socket));
      return true;
    };
  }

  stop(): void {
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
      const token = query.get('ws_handshake') === 'true' ? await this.#handshake(messages) : presentedToken(headers);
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

/** Programs other than browsers send no origin. */
const isSameOrigin = (origin: string | undefined, host: string | undefined): boolean =>
  origin === undefined || (URL.canParse(origin) && new URL(origin).host === host?.toLowerCase());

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
  let rest = Buffer.alloc(0);
  for await (const chunk of body) {
    rest = Buffer.concat([rest, chunk]);
    for (let end = rest.indexOf('\n'); end !== -1; end = rest.indexOf('\n')) {
      await send(client, rest.subarray(0, end).toString('utf8'));
      rest = rest.subarray(end + 1);
    }
  }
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

function createServer(): WebSocketServer {
  return new (loadWs().WebSocketServer)({
    noServer: true,
    maxPayload: MAX_MESSAGE,
    perMessageDeflate: false,
    autoPong: false,
    // Any page can open a WebSocket to any host, and an agent without ACLs would let it run commands.
    verifyClient: ({ origin, req }, decide) =>
      decide(isSameOrigin(origin, req.headers.host), 403, 'cross-origin WebSocket connections are not allowed'),
  });
}
