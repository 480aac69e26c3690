import { inOrder, type Contribution, type LogFields, type Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { ErrorRequestHandler, Express } from 'express';
import { STATUS_CODES, type IncomingMessage, type ServerResponse } from 'node:http';
import loadExpress from './load-express.cjs';
import type { MiddlewareWatch } from './middleware-watch.js';
import type { RequestHandler } from './request-handler.js';

/**
 * Contribution point: additional middleware and routes on the Express app that hosts the API. Called once while the
 * agent is composed. With an `order` below 0 it is mounted before the API and sees every request; with the default, 0,
 * it comes after the API and sees only requests without a matching API route. If `mount` throws, the agent does not
 * start.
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
  readonly logger: Logger;
}

/** An Express app that adds no headers of its own to the responses of the API. */
export function createExpressApp(): Express {
  return loadExpress()().disable('x-powered-by').disable('etag');
}

/**
 * Mounts the routes, the contributions, the 404 and an error handler on an Express app. While no middleware precedes the routes, requests
 * for `/v1` bypass the app: Express changes the prototype of each request and response, which costs several times as
 * much as the rest of the processing.
 */
export class ExpressHost {
  readonly #deps: ExpressHostDeps;
  #app: Express | undefined;
  #hasShortcut = true;
  /** By response: whether an unmatched request falls through to a host application. */
  readonly #hasNext = new WeakMap<object, boolean>();

  constructor(deps: ExpressHostDeps) {
    this.#deps = deps;
    if (deps.app !== undefined || deps.contributions.length > 0)
      this.#app = this.#mount(deps.app ?? createExpressApp());
  }

  get app(): Express {
    return (this.#app ??= this.#mount(createExpressApp()));
  }

  readonly handler: RequestHandler = (request, response, next) => {
    const { shortcut, routes } = this.#deps;
    if (this.#hasShortcut && request.url?.startsWith('/v1/') === true && shortcut(request, response)) return;
    const fallThrough = next ?? ((): void => this.#sendNotFound(request, response));
    if (this.#app === undefined) {
      routes(request, response, fallThrough);
      return;
    }
    this.#hasNext.set(response, next !== undefined);
    handleAsSubApp(this.#app, request, response, fallThrough);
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
    this.#hasShortcut = app.router.stack.length === 0;
    app.use(this.#deps.routes);
    for (const contribution of ordered.slice(inFront.length)) mount(contribution);
    this.#mountFallbacks(app);
    return app;
  }

  /**
   * Mounts the 404 and the error handler. Programs can add layers to the app at any time; both handlers then yield to
   * them, and are mounted again at the end.
   */
  #mountFallbacks(app: Express): void {
    const { stack } = app.router;
    const end = stack.length + 2;
    let isSuperseded = false;
    const shouldYield = (response: ServerResponse): boolean => {
      if (!isSuperseded && stack.length > end) {
        isSuperseded = true;
        this.#mountFallbacks(app);
      }
      // Express sets `parent` on an app that another one mounts.
      return isSuperseded || (this.#hasNext.get(response) ?? 'parent' in app);
    };
    app.use((request, response, next) => {
      // Express answers OPTIONS for its own routes once no layer is left.
      if (shouldYield(response) || request.method === 'OPTIONS') next();
      else this.#sendNotFound(request, response);
    });
    const onError: ErrorRequestHandler = (error, _request, response, next) => {
      if (shouldYield(response)) next(error);
      else sendError(response, error, this.#deps.logger, this.#deps.watch?.failureOf(response, error));
    };
    app.use(onError);
  }
}

/** Replaces the default of Express, which sends the stack to any caller and prints the error with the request body. */
function sendError(response: ServerResponse, error: unknown, logger: Logger, fields?: LogFields): void {
  const { status } = Object(error) as { readonly status?: unknown };
  const code = typeof status === 'number' && Number.isInteger(status) && status >= 400 && status < 600 ? status : 500;
  // The messages of body parsers quote the body.
  if (code < 500) logger.debug('request rejected by middleware', { code });
  else logger.error('request failed', { error: errorMessage(error), ...fields, code });
  if (response.headersSent) return void response.destroy();
  for (const name of ['Content-Encoding', 'Content-Length']) response.removeHeader(name);
  response.writeHead(code, { 'Content-Type': 'text/plain; charset=utf-8' }).end(STATUS_CODES[code]);
}

/** Runs an Express app. Before a request falls through to the host application, its prototypes are restored. */
function handleAsSubApp(app: RequestHandler, ...[request, response, next]: Required<Parameters<RequestHandler>>): void {
  const before = [request, response].map((message) => ({ message, prototype: prototypeOf(message) }));
  app(request, response, (error) => {
    for (const { message, prototype } of before) Object.setPrototypeOf(message, prototype);
    next(error);
  });
}

const prototypeOf = (value: object): object | null => Object.getPrototypeOf(value) as object | null;
