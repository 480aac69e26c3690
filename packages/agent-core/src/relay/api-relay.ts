import { apiError, bytes, chunks as chunkedReply, empty, type Destination, type Reply } from '@steppe/http';
import { carriedHeaders, type ApiCall } from '@steppe/http/internal';
import type { ReverseSessions, RpcClient } from '@steppe/rpc';
import { errorMessage, isSteppeError, type Secret } from '@steppe/values';
import {
  AgentApi,
  FORWARDED_FOR,
  HELD_BACK,
  MAX_SHORT_BYTES,
  PAUSE_HEADER,
  readRelayReply,
  type RelayHead,
  type RelayRequest,
} from './relay-method.js';
import { ResendableBody } from './resendable-body.js';

/** Replaces a token before it is sent to a client node, which must not learn its secret. */
export interface TokenSubstitution {
  substitute(token: Secret): Promise<Secret>;
}

/** What a server knows of agents that are stuck. */
export interface StalledAgents {
  /** The RPC addresses of the servers to which this server reports its own stalls. */
  otherServers(): readonly string[];
  /**
   * Sends a request, and answers in place of the target agent if it is stuck.
   * @throws AGENT_STALLED
   */
  guard(call: ApiCall, to: Destination, send: (signal: AbortSignal) => Promise<Reply>): Promise<Reply>;
}

export interface ApiRelayDeps {
  readonly rpc: RpcClient;
  /** Client nodes connected to this server; `undefined` without the server role. */
  readonly nodes: ReverseSessions | undefined;
  /** `undefined` without the server role. */
  readonly nodeTokens?: TokenSubstitution | undefined;
  /** `undefined` without the server role. */
  readonly stalled?: StalledAgents | undefined;
  /** RPC addresses of the servers that this client agent knows, best first; empty without the client role. */
  readonly knownServers: () => readonly string[];
}

type Remote = Exclude<Destination, { readonly kind: 'here' }>;

interface RelayOptions {
  readonly signal: AbortSignal;
  readonly body?: AsyncIterable<Uint8Array>;
  readonly expectedSilenceMs: () => number;
}

/** Maximum number of hops: client, its server, a server of the other region or one connected to the node, the node. */
const MAX_HOPS = 4;
/**
 * How long an agent that has announced a pause keeps its connection. The agent's own estimate is not used, because it
 * is too low on a busy machine.
 */
const MAX_PAUSE_MS = 600_000;
/** Only a starting server fails the call itself with `NO_LEADER`. Others send that error as an HTTP reply. */
const TRY_NEXT_SERVER = ['RPC_UNREACHABLE', 'RPC_PEER_REFUSED', 'NO_LEADER'];

/**
 * Headers that routes of nodes set. Others, such as `Location` and `Set-Cookie`, would take effect for the server's
 * origin.
 */
const NODE_HEADERS = /^(?:content-type|content-disposition|cache-control|retry-after|x-(?:nomad|steppe)-[\w-]+)$/i;
/** Types that browsers never run scripts in. */
const INERT_TYPES =
  /^(?:application\/(?:json|x-ndjson|octet-stream)|text\/(?:plain|event-stream))(?:; ?charset=utf-8)?$/;
/** Gives a page an opaque origin. Flame graphs need scripts. */
const SANDBOX = 'sandbox allow-scripts';

/** Whether a request has a body. For a WebSocket, the client's messages are the body. */
const hasBody = (call: ApiCall): boolean => !['GET', 'HEAD'].includes(call.method) || call.header('upgrade') !== '';

/** Opened when it is first read. The target agent enforces its own limit. */
const bodyOf = (call: ApiCall): AsyncIterable<Uint8Array> => ({
  [Symbol.asyncIterator]: () => call.bodyStream({ maxBytes: Infinity })[Symbol.asyncIterator](),
});

/** Forwards requests to their target agents. */
export class ApiRelay {
  readonly #deps: ApiRelayDeps;

  constructor(deps: ApiRelayDeps) {
    this.#deps = deps;
  }

  /**
   * Resolves when the other agent starts to reply, whatever the reply is.
   * @throws TOO_MANY_HOPS, NO_SERVERS, NODE_UNREACHABLE, AGENT_STALLED, or the reason why the agent could not be reached
   */
  forward(call: ApiCall, to: Remote, heldBack = 0): Promise<Reply> {
    const send = (signal: AbortSignal): Promise<Reply> => this.#send(call, to, heldBack, signal);
    return this.#deps.stalled?.guard(call, to, send) ?? send(call.signal);
  }

  async #send(call: ApiCall, to: Remote, heldBack: number, signal: AbortSignal): Promise<Reply> {
    if (call.hops >= MAX_HOPS) throw apiError('TOO_MANY_HOPS');
    const from = to.kind !== 'node' && (call.connection?.remoteAddress ?? call.forwardedFor);
    const headers = {
      ...carriedHeaders(call),
      ...(typeof from === 'string' && { [FORWARDED_FOR]: from }),
      ...(heldBack > 0 && { [HELD_BACK]: `${heldBack}` }),
    };
    const request: RelayRequest = {
      id: call.id,
      method: call.method,
      url: call.url,
      authToken: call.token?.reveal() ?? null,
      ...(Object.keys(headers).length === 0 ? {} : { headers }),
      hops: call.hops + 1,
    };
    let isPausing = false;
    const reply = await this.#route(call, to, request, {
      signal,
      expectedSilenceMs: () => (isPausing ? MAX_PAUSE_MS : 0),
      ...(hasBody(call) ? { body: bodyOf(call) } : {}),
    });
    isPausing = reply.headers?.[PAUSE_HEADER] !== undefined;
    return reply;
  }

  async #route(call: ApiCall, to: Remote, request: RelayRequest, options: RelayOptions): Promise<Reply> {
    switch (to.kind) {
      case 'server':
        return this.#readReply(this.#deps.rpc.stream(to.address, AgentApi, request, { region: to.region, ...options }));
      case 'node': {
        const token = call.token && (await this.#deps.nodeTokens?.substitute(call.token));
        return this.#forwardToNode(to.nodeId, { ...request, authToken: token?.reveal() ?? request.authToken }, options);
      }
      case 'known-server':
        return this.#forwardToKnownServers(request, options);
    }
  }

  #forwardToNode(nodeId: string, request: RelayRequest, options: RelayOptions): Promise<Reply> {
    const session = this.#deps.nodes?.get(nodeId);
    // The node disconnected after it was selected.
    if (session === undefined) throw apiError('NODE_UNREACHABLE');
    return this.#readReply(session.stream(AgentApi, request, options), restrictNodeHead);
  }

  async #forwardToKnownServers(request: RelayRequest, options: RelayOptions): Promise<Reply> {
    const body = options.body && new ResendableBody(options.body);
    let unreachable: unknown;
    try {
      for (const server of this.#deps.knownServers()) {
        const attempt = { ...options, ...(body && { body: body.readFromStart() }) };
        try {
          return withRpcErrorPrefix(await this.#readReply(this.#deps.rpc.stream(server, AgentApi, request, attempt)));
        } catch (error) {
          if (!TRY_NEXT_SERVER.some((code) => isSteppeError(error, code))) throw error;
          // A starting server has executed nothing. After any other failure, a write that was sent may have happened.
          const mayResend = body?.isStarted !== true || (isSteppeError(error, 'NO_LEADER') && body.isWhole);
          if (!mayResend) throw new Error(`rpc error: ${errorMessage(error)}`, { cause: error });
          unreachable = error;
        }
      }
    } finally {
      body?.release();
    }
    throw unreachable === undefined
      ? apiError('NO_SERVERS')
      : new Error(`rpc error: ${errorMessage(unreachable)}`, { cause: unreachable });
  }

  async #readReply(chunks: AsyncIterable<Uint8Array>, restrict = (head: RelayHead): RelayHead => head): Promise<Reply> {
    const { head: sent, body } = await readRelayReply(chunks);
    const head = restrict(sent);
    if (head.isShort === true) return bytes(await readShortBody(body), head.headers, head.status);
    if (head.isEmpty !== true) return chunkedReply(body, head.headers, head.status);
    // Reading to the end detects whether the other agent finished its reply.
    for await (const _ of body);
    return empty(head.status, head.headers);
  }
}

/** @throws without an error code, so that the request, which has been executed, is not sent again */
async function readShortBody(body: AsyncIterable<Uint8Array>): Promise<Buffer> {
  let whole = Buffer.alloc(0);
  try {
    for await (const chunk of body) {
      if (whole.length + chunk.length > MAX_SHORT_BYTES) throw new Error('it is longer than announced');
      whole = Buffer.concat([whole, chunk]);
    }
  } catch (error) {
    throw new Error(`failed to read a forwarded response: ${errorMessage(error)}`, { cause: error });
  }
  return whole;
}

/** Nomad: a client agent adds `rpc error: ` to errors of its server. */
function withRpcErrorPrefix(reply: Reply): Reply {
  if ((reply.kind !== 'chunks' && reply.kind !== 'bytes') || reply.status !== 500) return reply;
  if (!(reply.headers['Content-Type'] ?? '').startsWith('text/plain')) return reply;
  const body = reply.kind === 'chunks' ? reply.body : [Buffer.from(reply.body)];
  return chunkedReply(prependText('rpc error: ', body), reply.headers, reply.status);
}

async function* prependText(
  text: string,
  body: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  yield Buffer.from(text);
  yield* body;
}

/**
 * Restricts the head of a node's reply. The server sends the reply from its own origin, where the web console keeps the
 * tokens of users.
 */
function restrictNodeHead(head: RelayHead): RelayHead {
  const entries = Object.entries(head.headers).filter(([name]) => NODE_HEADERS.test(name));
  const types = entries.filter(([name]) => name.toLowerCase() === 'content-type');
  const isInert = head.isEmpty === true || (types.length > 0 && types.every(([, type]) => INERT_TYPES.test(type)));
  const guards = { 'X-Content-Type-Options': 'nosniff', ...(isInert ? {} : { 'Content-Security-Policy': SANDBOX }) };
  return { ...head, headers: { ...Object.fromEntries(entries), ...guards } };
}
