import { isJoinQuery } from '@steppe/config/internal';
import type { Clock, Logger, MetricLabels, Metrics } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { HTTP_METRICS } from '../metrics.js';
import type { RequestPipeline } from './request-pipeline.js';
import { apiError } from '../errors/api-error.js';
import { corsHeaders, isPreflight } from '../access/cors.js';
import { OriginGuard } from '../access/origin-guard.js';
import { isCanonical, redirectTarget, redirectTo } from '../routing/redirect.js';
import { mountPath } from '../hosting/request-handler.js';
import { chooseEncoding } from '../reply/content-encoding.js';
import { empty, type Reply, type ReplyHeaders } from '../reply/reply.js';
import { ReplyBatch } from '../reply/reply-batch.js';
import { discardHeaders, setHeaders, writeReply, type WriteOptions } from '../reply/reply-writer.js';
import { HttpCall } from '../request/api-call.js';
import { Query } from '../request/query.js';
import { RequestSignals } from '../request/request-signals.js';
import { routeFor, type PathMatch, type RouteTable } from '../routing/route-table.js';

export interface ApiDispatcherOptions {
  /** `http_api_response_headers`: added to every reply of a route, including errors. */
  readonly responseHeaders: ReplyHeaders;
  /** `acl.enabled`. */
  readonly aclEnabled: boolean;
}

export interface ApiDispatcherDeps {
  readonly table: RouteTable;
  readonly pipeline: RequestPipeline;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/**
 * Passes HTTP requests to the API and writes the replies. Requests without a matching route are left to the next
 * handler.
 */
export class ApiDispatcher {
  readonly #options: ApiDispatcherOptions;
  readonly #deps: ApiDispatcherDeps;
  readonly #hasResponseHeaders: boolean;
  readonly #origins: OriginGuard;
  readonly #signals = new RequestSignals();
  /** By the path of a route. Frozen, so that the registry need not read them for each request. */
  readonly #labels: ReadonlyMap<string, MetricLabels>;
  #batch: ReplyBatch | undefined;

  constructor(options: ApiDispatcherOptions, deps: ApiDispatcherDeps) {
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
   * @returns false, without writing anything, if no route matches
   */
  handle(incoming: IncomingMessage, res: ServerResponse): boolean {
    if (this.handleRoute(incoming, res)) return true;
    const { path, search } = splitUrl(incoming);
    addVary(res, 'Accept-Encoding');
    const target = redirectTarget(path, (candidate) => this.#deps.table.isSubtreeRoot(candidate));
    if (target === undefined) return false;
    const reply = redirectTo(incoming.method ?? '', mountPath(incoming) + target, search);
    this.#write(incoming, res, { query: Query.EMPTY, headers: {} }, reply);
    return true;
  }

  /** @returns false, with no side effect, if no route matches the path */
  handleRoute(incoming: IncomingMessage, res: ServerResponse): boolean {
    const { path, search } = splitUrl(incoming);
    // A path that is not normalized is redirected, even if a subtree would match it.
    const match = isCanonical(path) ? this.#deps.table.match(path) : undefined;
    if (match === undefined) return false;
    const started = this.#deps.clock.monotonic();
    const call = new HttpCall(incoming, { signal: () => this.#signals.of(res) });
    const route = routeFor(match, call.method);
    const isCorsPreflight = match.entry.cors && isPreflight(incoming);
    const rejection = route === undefined || isCorsPreflight ? undefined : this.#origins.check(incoming, route, call);
    const cors = match.entry.cors && rejection === undefined;
    const headers = this.#commonHeaders(incoming, res, cors);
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
    this.#write(incoming, res, { query, headers, batch }, reply);
    return true;
  }

  /** The reply to a request whose method the HTTP parser rejects. */
  rejectMethod(path: string): Reply | undefined {
    const match = this.#deps.table.match(path);
    return match === undefined ? undefined : this.#deps.pipeline.rejectMethod(match);
  }

  /** The headers of every reply. Those that must be combined with others are set on the response, which is slower. */
  #commonHeaders(incoming: IncomingMessage, res: ServerResponse, cors: boolean): ReplyHeaders {
    // Set by middleware of an application that hosts the API.
    const hasVary = res.hasHeader('Vary');
    if (!cors && !hasVary && !this.#hasResponseHeaders) return VARY;
    const { Vary = '', ...headers } = cors ? corsHeaders(incoming) : VARY;
    addVary(res, Vary);
    setHeaders(res, headers);
    // The operator's headers take precedence.
    setHeaders(res, this.#options.responseHeaders);
    return {};
  }

  #joinBatch(nowMs: number): ReplyBatch {
    this.#batch = this.#batch?.join(nowMs) ?? new ReplyBatch(nowMs);
    return this.#batch;
  }

  #write(
    incoming: IncomingMessage,
    res: ServerResponse,
    { query, headers, batch }: { readonly query: Query } & Pick<WriteOptions, 'headers' | 'batch'>,
    reply: Reply | Promise<Reply>,
  ): void {
    const options = {
      headers,
      batch,
      pretty: query.pretty,
      encoding: chooseEncoding(incoming.headers),
      signal: () => this.#signals.of(res),
    };
    if (!('then' in reply)) this.#send(res, reply, options);
    else void reply.then((settled) => this.#send(res, settled, options));
  }

  /** Sends a reply, or an error in its place, for example if a header is invalid: the caller must not be left waiting. */
  #send(res: ServerResponse, reply: Reply, options: WriteOptions): void {
    const onFailure = (error: unknown): void => {
      const match = this.#deps.table.match(splitUrl(res.req).path);
      const route = match && routeFor(match, res.req.method ?? '');
      const failure = this.#deps.pipeline.fail(apiError('REPLY_UNWRITABLE', errorMessage(error)), undefined, route);
      if (res.headersSent) return void res.destroy();
      discardHeaders(res, reply);
      void writeReply(res, failure, { ...options, encoding: undefined });
    };
    try {
      void writeReply(res, reply, options)?.catch(onFailure);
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

function addVary(res: ServerResponse, names: string): void {
  const before = res.getHeader('Vary');
  res.setHeader('Vary', before === undefined ? names : `${before.toString()}, ${names}`);
}

/** People try their entries of `retry_join` as addresses, with the credentials in them. */
const hasJoinQuery = (search: string): boolean =>
  search.includes('address=') && new URLSearchParams(search).getAll('address').some(isJoinQuery);
