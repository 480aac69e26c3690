import { inOrder, type Contribution, type LogFields, type Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { ErrorRequestHandler, Express } from 'express';
import { STATUS_CODES, type IncomingMessage, type ServerResponse } from 'node:http';
import { routerOf } from './express-layers.js';
import { HostApp } from './host-app.js';
import { intercept } from './intercept.js';
import type { LateLayers } from './late-layers.js';
import loadExpress from './load-express.cjs';
import type { MiddlewareWatch } from './middleware-watch.js';
import { named, withoutTrailingSlashes, type RequestHandler } from './request-handler.js';
import { traceRoutes } from './traced-routes.js';

/**
 * Contribution point: additional middleware and routes on the Express app that hosts the API. Called once while the
 * agent is composed. With an `order` below 0 it is mounted before the API and sees every request, including WebSocket
 * handshakes; with the default, 0, it comes after the API and sees only requests without a matching API route. If
 * `mount` throws, the agent does not start.
 */
export interface ExpressContribution extends Contribution {
  mount(app: Express): void;
}

export interface ExpressHostDeps {
  /** Without it, an app is created only for contributions or on first use, which saves a client agent its memory. */
  readonly app: Express | undefined;
  readonly contributions: readonly ExpressContribution[];
  /** The route table as middleware: the API, the console and `/debug/pprof`. */
  readonly routes: RequestHandler;
  /** Handles a request without Express. @returns false, with no side effect, if none matches */
  readonly shortcut: (request: IncomingMessage, response: ServerResponse) => boolean;
  /** The text of the 404 for a path below `/v1`. Default: none. */
  readonly notFoundText?: string | undefined;
  readonly watch?: MiddlewareWatch;
  readonly late?: LateLayers;
  readonly logger: Logger;
}

/** An Express app that adds no headers of its own to the responses of the API. */
export function createExpressApp(): Express {
  return loadExpress()().disable('x-powered-by').disable('etag');
}

/**
 * Mounts the routes, the contributions, the 404 and an error handler on an Express app. While nothing could notice it, requests
 * for `/v1` bypass the app: Express changes the prototype of each request and response, which costs several times as
 * much as the rest of the processing.
 */
export class ExpressHost {
  readonly #deps: ExpressHostDeps;
  #app: Express | undefined;
  #hasShortcut = (): boolean => true;
  /** By response: the application to which an unmatched request falls through, if there is one. */
  readonly #hosts = new WeakMap<object, HostApp | undefined>();
  readonly #fallbacks = new Set<unknown>();

  constructor(deps: ExpressHostDeps) {
    this.#deps = deps;
    if (deps.app !== undefined || deps.contributions.length > 0)
      this.#app = this.#mount(deps.app ?? createExpressApp());
  }

  get app(): Express {
    return (this.#app ??= this.#mount(createExpressApp()));
  }

  isOwnApp(app: unknown): boolean {
    return app === this.#app;
  }

  /**
   * Whether `host` has mounted this app, and at a prefix of `path` if that is given. The host's layers cannot tell,
   * because a layer does not say which app it leads to.
   */
  isMountedIn(host: unknown, path?: string): boolean {
    const { parent, mountpath } = (this.#app ?? {}) as { readonly parent?: unknown; readonly mountpath?: unknown };
    if (parent !== host || path === undefined) return parent === host;
    return typeof mountpath === 'string' && path.startsWith(`${withoutTrailingSlashes(mountpath)}/`);
  }

  hostOf(response: ServerResponse): HostApp | undefined {
    return this.#hosts.get(response);
  }

  readonly handler: RequestHandler = (request, response, next) => {
    const { shortcut, routes } = this.#deps;
    if (request.url?.startsWith('/v1/') === true && this.#hasShortcut() && shortcut(request, response)) return;
    const host = next && new HostApp(request, response, Reflect.get(request, 'app'));
    this.#hosts.set(response, host);
    if (this.#app !== undefined) host?.lendTrust(this.#app);
    const serve: RequestHandler = this.#app ?? routes;
    serve(request, response, (error) => {
      host?.restore();
      if (next === undefined) this.#sendNotFound(request, response);
      else next(error);
    });
  };

  #sendNotFound({ url }: IncomingMessage, response: ServerResponse): void {
    const text = url?.startsWith('/v1/') === true ? this.#deps.notFoundText : undefined;
    response.statusCode = 404;
    if (text !== undefined) response.setHeader('Content-Type', 'text/plain; charset=utf-8');
    response.end(text);
  }

  #mount(app: Express): Express {
    const ordered = inOrder(this.#deps.contributions);
    const inFront = ordered.filter(({ order = 0 }) => order < 0);
    const { watch } = this.#deps;
    const mount = (each: ExpressContribution): void =>
      watch === undefined ? each.mount(app) : watch.mount(app, each, each === inFront[0]);
    for (const contribution of inFront) mount(contribution);
    const router = routerOf(app);
    app.use(this.#apiLayer(app));
    const api = router.stack.at(-1);
    const entry = app as Express & { handle: RequestHandler };
    intercept(entry, 'handle', this.#enter);
    const { handle } = entry;
    const settings = app.settings as Readonly<Record<string, unknown>>;
    // Programs and monitoring tools can change each of these at any time.
    this.#hasShortcut = () => router.stack[0] === api && entry.handle === handle && !settings['x-powered-by'];
    for (const contribution of ordered.slice(inFront.length)) mount(contribution);
    this.#mountFallbacks(app);
    this.#deps.late?.watch(app, (middleware) => this.#fallbacks.has(middleware));
    return app;
  }

  /** Every request enters the app through `handle`, also if a program serves or mounts the app itself. */
  readonly #enter = (handle: RequestHandler, ...[request, response, next]: Parameters<RequestHandler>): void => {
    if (next !== undefined && !this.#hosts.has(response))
      this.#hosts.set(response, new HostApp(request, response, Reflect.get(request, 'app')));
    const endTrace = traceRoutes(request);
    const leave = (error?: unknown): void => {
      endTrace?.();
      // The request may reach the agent again through a later mount, which has other parameters.
      this.#hosts.delete(response);
      next?.(error);
    };
    handle(request, response, next && leave);
  };

  #apiLayer(app: Express): RequestHandler {
    return named((request, response, next) => {
      const leave = this.hostOf(response)?.enterApi();
      this.#deps.routes(request, response, (error) => {
        leave?.();
        Object.setPrototypeOf(request, app.request);
        Object.setPrototypeOf(response, app.response);
        next?.(error);
      });
    });
  }

  /**
   * Mounts the 404 and the error handler. Programs can add layers to the app at any time; both handlers then yield to
   * them, and are mounted again at the end.
   */
  #mountFallbacks(app: Express): void {
    const { stack } = routerOf(app);
    const end = stack.length + 2;
    let isSuperseded = false;
    const shouldYield = (response: ServerResponse): boolean => {
      if (!isSuperseded && stack.length > end) {
        isSuperseded = true;
        this.#mountFallbacks(app);
      }
      return isSuperseded || this.hostOf(response) !== undefined;
    };
    const notFound: RequestHandler = (request, response, next) => {
      // Express answers OPTIONS for its own routes once no layer is left.
      if (shouldYield(response) || request.method === 'OPTIONS') next?.();
      else this.#sendNotFound(request, response);
    };
    const onError: ErrorRequestHandler = (error, _request, response, next) => {
      if (shouldYield(response)) next(error);
      else sendError(response, error, this.#deps.logger, this.#deps.watch?.failureOf(response, error));
    };
    this.#fallbacks.add(notFound);
    app.use(notFound, onError);
  }
}

/** Replaces the default of Express, which sends the stack to any caller and prints the error with the request body. */
export function sendError(response: ServerResponse, error: unknown, logger: Logger, fields?: LogFields): void {
  const { status } = Object(error) as { readonly status?: unknown };
  const code = typeof status === 'number' && Number.isInteger(status) && status >= 400 && status < 600 ? status : 500;
  // The messages of body parsers quote the body.
  if (code < 500) logger.debug('request rejected by middleware', { code });
  else logger.error('request failed', { error: errorMessage(error), ...fields, code });
  if (response.headersSent) return void response.destroy();
  for (const name of ['Content-Encoding', 'Content-Length']) response.removeHeader(name);
  response.writeHead(code, { 'Content-Type': 'text/plain; charset=utf-8' }).end(STATUS_CODES[code]);
}
