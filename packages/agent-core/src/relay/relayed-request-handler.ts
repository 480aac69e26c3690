import { TokenReference } from '@steppe/acl/internal';
import { apiError, Query, type Reply } from '@steppe/http';
import {
  encodeReply,
  namesAgent,
  PASS_ON_PREFIX,
  routeFor,
  type EncodedReply,
  type ReceivedCall,
  type RequestPipeline,
  type RouteTable,
} from '@steppe/http/internal';
import { rpcStreamEndpoint, type RpcCallContext, type RpcContribution } from '@steppe/rpc';
import { AbortScope } from '@steppe/runtime/internal';
import { Secret } from '@steppe/values';
import {
  AgentApi,
  encodeRelayHead,
  FORWARDED_FOR,
  HELD_BACK,
  MAX_SHORT_BYTES,
  type RelayRequest,
} from './relay-method.js';

interface Api {
  readonly table: RouteTable;
  readonly pipeline: RequestPipeline;
}

interface CallSource extends Pick<RpcCallContext, 'body'>, Partial<Pick<RpcCallContext, 'peer'>> {
  readonly signal: () => AbortSignal;
}

const MAX_ADDRESS_LENGTH = 64;

type TokenReader = (text: string) => Secret;
const asSecret: TokenReader = (text) => new Secret(text);
const asReferenceOrSecret: TokenReader = (text) => TokenReference.orSecret(text);

/** Receives requests that other agents forward, and processes them like those of direct clients. */
export class RelayedRequestHandler implements RpcContribution {
  #api: Api | undefined;

  readonly endpoints = [rpcStreamEndpoint(AgentApi, (request, context) => this.#handle(request, context, asSecret))];
  /** For the reverse session of a node, the only channel on which token references are accepted. */
  readonly reverse: RpcContribution = {
    endpoints: [rpcStreamEndpoint(AgentApi, (request, context) => this.#handle(request, context, asReferenceOrSecret))],
  };

  /** Sets the API, which is created after the RPC listener. */
  attach(api: Api): void {
    this.#api = api;
  }

  async *#handle(sent: RelayRequest, context: RpcCallContext, readToken: TokenReader): AsyncGenerator<Uint8Array> {
    const isPassedOn = sent.url.startsWith(`${PASS_ON_PREFIX}/`);
    const request = isPassedOn ? { ...sent, url: sent.url.slice(PASS_ON_PREFIX.length) } : sent;
    if (context.peer.role === 'client') this.#requireForwardable(request);
    const lifetime = new RequestLifetime(context);
    try {
      const call = callOf(
        request,
        { body: context.body, signal: () => lifetime.signal, peer: context.peer },
        readToken,
      );
      // Starts a stream before its head is sent, so that the caller misses nothing after the head.
      const { encoded, isEmpty } = await this.#encodeReply(request, call);
      const { status, headers, body, whole } = encoded;
      if (isEmpty) yield encodeRelayHead({ status, headers, isEmpty });
      else if (whole !== undefined && whole.length <= MAX_SHORT_BYTES)
        yield Buffer.concat([encodeRelayHead({ status, headers, isShort: true }), whole]);
      else {
        yield encodeRelayHead({ status, headers });
        yield* body;
      }
    } finally {
      lifetime.end();
    }
  }

  /**
   * Client agents only forward requests that another agent must handle. The others are only served on the HTTP port of
   * this server, and so is its keyring, with which a client agent could act as a server.
   * @throws PERMISSION_DENIED
   */
  #requireForwardable({ url, method }: RelayRequest): void {
    const { path, query } = splitUrl(url);
    const match = this.#api?.table.match(path);
    const route = match && routeFor(match, method);
    if (route === undefined) return;
    const { answeredBy: rule, role, acl } = route;
    const isLocal =
      rule?.kind === 'agent'
        ? rule.serversOnly === true || (!namesAgent(query) && (role !== undefined || acl === undefined))
        : role?.needs === 'server' || (rule?.kind ?? 'this-agent') === 'this-agent';
    if (isLocal) throw apiError('PERMISSION_DENIED');
  }

  /** Handles a request that originates in this process. */
  async dispatch(
    request: RelayRequest,
    { signal, body = noBody() }: { readonly signal: AbortSignal; readonly body?: AsyncIterable<Uint8Array> },
  ): Promise<EncodedReply> {
    return (await this.#encodeReply(request, callOf(request, { body, signal: () => signal }, asSecret))).encoded;
  }

  async #encodeReply(
    { url }: RelayRequest,
    call: ReceivedCall,
  ): Promise<{ readonly encoded: EncodedReply; readonly isEmpty: boolean }> {
    const { path, query } = splitUrl(url);
    const reply = await this.#reply(call, path, query);
    const encoded = encodeReply(reply, { pretty: query.pretty, signal: () => call.signal });
    return { encoded, isEmpty: reply.kind === 'empty' };
  }

  #reply(call: ReceivedCall, path: string, query: Query): Reply | Promise<Reply> {
    const match = this.#api?.table.match(path);
    // Agents of the same version have the same routes; another version may lack some.
    if (this.#api === undefined || match === undefined) throw apiError('ROUTE_UNKNOWN', path);
    return this.#api.pipeline.handle(call, match, query);
  }
}

/** Aborts all remaining work when a request ends. Signals are expensive, and most handlers never ask for one. */
class RequestLifetime {
  readonly #context: RpcCallContext;
  #scope: AbortScope | undefined;
  #hasEnded = false;

  constructor(context: RpcCallContext) {
    this.#context = context;
  }

  get signal(): AbortSignal {
    this.#scope ??= new AbortScope({ signals: [this.#context.signal] });
    if (this.#hasEnded) this.end();
    return this.#scope.signal;
  }

  end(): void {
    this.#hasEnded = true;
    this.#scope?.abort(new Error('the request has ended'));
  }
}

function splitUrl(url: string): { readonly path: string; readonly query: Query } {
  const mark = url.indexOf('?');
  if (mark === -1) return { path: url, query: Query.EMPTY };
  return { path: url.slice(0, mark), query: new Query(url.slice(mark + 1)) };
}

async function* noBody(): AsyncGenerator<Uint8Array> {
  // There is nothing to send.
}

function callOf(
  { id, method, url, authToken, headers, hops }: RelayRequest,
  { signal, body: chunks, peer }: CallSource,
  readToken: TokenReader,
): ReceivedCall {
  return {
    id,
    method,
    url,
    token: authToken === null ? undefined : readToken(authToken),
    header: (name) => headers?.[name] ?? '',
    hops,
    forwardedFor: headers?.[FORWARDED_FOR]?.slice(0, MAX_ADDRESS_LENGTH),
    forwardedBy: peer?.remoteAddress,
    // Client agents have no queue, and could get the callers without a token refused.
    heldBack: peer?.role === 'server' ? Number(headers?.[HELD_BACK]) || 0 : 0,
    get signal(): AbortSignal {
      return signal();
    },
    chunks: () => chunks,
  };
}
