import { isJoinQuery } from '@steppe/config/internal';
import type { Clock, Logger, MetricLabels, Metrics } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { viewOf } from '@steppe/values/internal';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { HTTP_METRICS } from '../metrics.js';
import type { RequestPipeline } from './request-pipeline.js';
import { apiError } from '../errors/api-error.js';
import { corsHeaders, isPreflight } from '../access/cors.js';
import { hasAmbientToken, OriginGuard, type OriginGuardOptions } from '../access/origin-guard.js';
import { isCanonical, redirectTarget, redirectTo } from '../routing/redirect.js';
import type { HostApp } from '../hosting/host-app.js';
import { exposeRoute } from '../hosting/matched-route.js';
import { mountPath } from '../hosting/request-handler.js';
import { chooseEncoding } from '../reply/content-encoding.js';
import { addToList, MiddlewareHeaders } from '../reply/middleware-headers.js';
import { empty, type Reply, type ReplyHeaders } from '../reply/reply.js';
import { ReplyBatch } from '../reply/reply-batch.js';
import { discardHeaders, setHeaders, writeReply, type WriteOptions } from '../reply/reply-writer.js';
import { HttpCall } from '../request/api-call.js';
import { Query } from '../request/query.js';
import { RequestSignals } from '../request/request-signals.js';
import { routeFor, type PathMatch, type RouteTable } from '../routing/route-table.js';
import type { WebSocketCalls } from '../socket/web-socket-calls.js';

export interface ApiDispatcherDeps {
  readonly table: RouteTable;
  readonly pipeline: RequestPipeline;
  readonly sockets?: WebSocketCalls;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

interface SendOptions extends WriteOptions {
  readonly preset?: MiddlewareHeaders | undefined;
}

/**
 * Passes HTTP requests to the API and writes the replies. Requests without a matching route are left to the next
 * handler.
 */
export class ApiDispatcher {
  readonly #options: OriginGuardOptions;
  readonly #deps: ApiDispatcherDeps;
  readonly #hasResponseHeaders: boolean;
  readonly #origins: OriginGuard;
  readonly #signals = new RequestSignals();
  /** By the path of a route. Frozen, so that the registry need not read them for each request. */
  readonly #labels: ReadonlyMap<string, MetricLabels>;
  #batch: ReplyBatch | undefined;

  constructor(options: OriginGuardOptions, deps: ApiDispatcherDeps) {
    this.#options = options;
    this.#hasResponseHeaders = Object.keys(options.responseHeaders).length > 0;
    this.#origins = new OriginGuard(options);
    this.#deps = deps;
    this.#labels = new Map(deps.table.routes.map(({ path }) => [path, Object.freeze({ route: path })]));
  }

  /** Ends all running streams and blocking queries; later requests are aborted immediately. */
  stop(): void {
    this.#signals.stop();
  }

  /**
   * Handles a request, or redirects it to its canonical path.
   * @param host - keeps its own paths and headers
   * @returns false, without writing anything, if no route matches
   */
  handle(incoming: IncomingMessage, res: ServerResponse, host?: HostApp): boolean {
    if (this.handleRoute(incoming, res, host)) return true;
    const { path, search } = splitUrl(incoming);
    const target = this.#redirectTarget(path, host);
    if (host === undefined || target !== undefined) addToList(res, 'Vary', 'Accept-Encoding');
    if (target === undefined) return false;
    const reply = redirectTo(incoming.method ?? '', mountPath(incoming) + target, search);
    this.#write(incoming, res, { query: Query.EMPTY, headers: {} }, reply);
    return true;
  }

  #redirectTarget(path: string, host: HostApp | undefined): string | undefined {
    const { table } = this.#deps;
    const target = redirectTarget(path, (candidate) => table.isSubtreeRoot(candidate));
    if (target === undefined || host === undefined) return target;
    const leadsToRoute = (table.match(target) ?? this.#redirectTarget(target, host)) !== undefined;
    return leadsToRoute && !host.claims(path) ? target : undefined;
  }

  /** @returns false, with no side effect, if no route matches the path */
  handleRoute(incoming: IncomingMessage, res: ServerResponse, host?: HostApp): boolean {
    const { path, search } = splitUrl(incoming);
    const match = this.#deps.table.match(path);
    // A path that is not normalized is redirected, even if a pattern matches it.
    if (match === undefined || (match.entry.path !== path && !isCanonical(path))) return false;
    exposeRoute(incoming, match, host?.params);
    if (incoming.headers.upgrade !== undefined && this.#deps.sockets?.accept(incoming, match) === true) return true;
    const started = this.#deps.clock.monotonic();
    const call = new HttpCall(incoming, { signal: () => this.#signals.of(res) });
    const route = routeFor(match, call.method);
    const isCorsPreflight = match.entry.cors && isPreflight(incoming);
    const rejection =
      route === undefined || isCorsPreflight
        ? undefined
        : this.#origins.check(incoming, route, hasAmbientToken(incoming, res) ? { token: undefined } : call);
    const preset = MiddlewareHeaders.of(res);
    const cors = match.entry.cors && rejection === undefined && preset?.decidesCors !== true;
    const headers = this.#commonHeaders(incoming, res, cors, preset);
    res.on('close', () => this.#complete(incoming, path, search, match, started));
    if (isCorsPreflight) {
      this.#write(incoming, res, { query: Query.EMPTY, headers }, empty(204));
      return true;
    }
    const query = search === '' ? Query.EMPTY : new Query(search);
    const batch = mayBatch(incoming, res, query) ? this.#joinBatch(started) : undefined;
    const { pipeline } = this.#deps;
    const reply =
      rejection === undefined ? pipeline.handle(call, match, query) : pipeline.reject(call, match, rejection);
    this.#write(incoming, res, { query, headers, batch, preset }, reply);
    return true;
  }

  /** The reply to a request whose method the HTTP parser rejects. */
  rejectMethod(path: string): Reply | undefined {
    const match = this.#deps.table.match(path);
    return match === undefined ? undefined : this.#deps.pipeline.rejectMethod(match);
  }

  /** The headers of every reply. Those that must be combined with others are set on the response, which is slower. */
  #commonHeaders(
    incoming: IncomingMessage,
    res: ServerResponse,
    cors: boolean,
    preset?: MiddlewareHeaders,
  ): ReplyHeaders {
    if (!cors && preset === undefined && !this.#hasResponseHeaders) return VARY;
    const { Vary = '', ...headers } = cors ? corsHeaders(incoming) : VARY;
    addToList(res, 'Vary', Vary);
    setHeaders(res, headers);
    // The operator's headers take precedence.
    const { responseHeaders } = this.#options;
    setHeaders(res, preset?.merge(responseHeaders) ?? responseHeaders);
    return {};
  }

  #joinBatch(nowMs: number): ReplyBatch {
    this.#batch = this.#batch?.join(nowMs) ?? new ReplyBatch(nowMs);
    return this.#batch;
  }

  #write(
    incoming: IncomingMessage,
    res: ServerResponse,
    { query, headers, batch, preset }: { readonly query: Query } & Pick<SendOptions, 'headers' | 'batch' | 'preset'>,
    reply: Reply | Promise<Reply>,
  ): void {
    const options = {
      headers,
      batch,
      preset,
      pretty: query.pretty,
      encoding: chooseEncoding(incoming.headers),
      signal: () => this.#signals.of(res),
    };
    if (!('then' in reply)) this.#send(res, reply, options);
    else void reply.then((settled) => this.#send(res, settled, options));
  }

  /** Sends a reply, or an error in its place, for example if a header is invalid: the caller must not be left waiting. */
  #send(res: ServerResponse, reply: Reply, options: SendOptions): void {
    const { preset } = options;
    // Middleware has answered meanwhile, for example after a timeout.
    const isAnswered = res.writableEnded;
    const onFailure = (error: unknown): void => {
      if (isAnswered) return;
      const match = this.#deps.table.match(splitUrl(res.req).path);
      const route = match && routeFor(match, res.req.method ?? '');
      const failure = this.#deps.pipeline.fail(apiError('REPLY_UNWRITABLE', errorMessage(error)), undefined, route);
      if (res.headersSent) return void res.destroy();
      discardHeaders(res, reply);
      preset?.restore();
      void writeReply(res, failure, { ...options, encoding: undefined });
    };
    try {
      const merged = preset && reply.headers && viewOf(reply, new Map([['headers', preset.merge(reply.headers)]]));
      void writeReply(res, merged ?? reply, options)?.catch(onFailure);
    } catch (error) {
      onFailure(error);
    }
  }

  #complete(incoming: IncomingMessage, path: string, search: string, match: PathMatch, started: number): void {
    const { clock, logger, metrics } = this.#deps;
    const seconds = (clock.monotonic() - started) / 1_000;
    metrics.addSample(HTTP_METRICS.httpRequest, seconds, this.#labels.get(match.entry.path));
    if (!logger.isEnabled('debug')) return;
    logger.debug('request complete', {
      method: incoming.method,
      path: search === '' || hasJoinQuery(search) ? path : `${path}?${search}`,
      duration: `${(seconds * 1_000).toFixed(3)}ms`,
    });
  }
}

/**
 * Writes and blocking queries are not answered in the turn of their arrival. A client may close its side right after its
 * last request, which would discard a held reply; pipelined requests, which are already complete here, would each take a turn.
 */
const mayBatch = (incoming: IncomingMessage, res: ServerResponse, query: Query): boolean =>
  incoming.method === 'GET' && !query.has('index') && res.shouldKeepAlive && !incoming.complete;

function splitUrl({ url = '/' }: IncomingMessage): { readonly path: string; readonly search: string } {
  const mark = url.indexOf('?');
  return mark === -1 ? { path: url, search: '' } : { path: url.slice(0, mark), search: url.slice(mark + 1) };
}

const VARY: ReplyHeaders = { Vary: 'Accept-Encoding' };

/** People try their entries of `retry_join` as addresses, with the credentials in them. */
const hasJoinQuery = (search: string): boolean =>
  search.includes('address=') && new URLSearchParams(search).getAll('address').some(isJoinQuery);
