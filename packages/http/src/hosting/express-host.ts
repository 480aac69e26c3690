import type { Contribution } from '@steppe/runtime';
import { inOrder } from '@steppe/runtime';
import type { Express } from 'express';
import type { IncomingMessage, ServerResponse } from 'node:http';
import loadExpress from './load-express.cjs';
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
}

/** An Express app that adds no headers of its own to the responses of the API. */
export function createExpressApp(): Express {
  return loadExpress()().disable('x-powered-by').disable('etag');
}

/**
 * Mounts the routes, the contributions and the 404 on an Express app. While no middleware precedes the routes, requests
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
    if (this.#app === undefined) {
      routes(request, response, next ?? (() => notFound(response)));
      return;
    }
    this.#hasNext.set(response, next !== undefined);
    handleAsSubApp(this.#app, request, response, next);
  };

  #mount(app: Express): Express {
    const ordered = inOrder(this.#deps.contributions);
    const inFront = ordered.filter(({ order = 0 }) => order < 0);
    for (const contribution of inFront) contribution.mount(app);
    this.#hasShortcut = app.router.stack.length === 0;
    app.use(this.#deps.routes);
    for (const contribution of ordered.slice(inFront.length)) contribution.mount(app);
    this.#mountNotFound(app);
    return app;
  }

  /**
   * Programs can add routes to the app at any time. The 404 handler then calls `next`, and is mounted again after them.
   */
  #mountNotFound(app: Express): void {
    const { stack } = app.router;
    const end = stack.length + 1;
    let isSuperseded = false;
    app.use((_request, response, next) => {
      if (!isSuperseded && stack.length > end) {
        isSuperseded = true;
        this.#mountNotFound(app);
      }
      // Express sets `parent` on an app that another one mounts.
      if (isSuperseded || (this.#hasNext.get(response) ?? 'parent' in app)) next();
      else notFound(response);
    });
  }
}

function notFound(response: ServerResponse): void {
  response.statusCode = 404;
  response.end();
}

/** Runs an Express app. Before a request falls through to the host application, its prototypes are restored. */
function handleAsSubApp(app: RequestHandler, ...[request, response, next]: Parameters<RequestHandler>): void {
  if (next === undefined) {
    app(request, response);
    return;
  }
  const before = [request, response].map((message) => ({ message, prototype: prototypeOf(message) }));
  app(request, response, (error) => {
    for (const { message, prototype } of before) Object.setPrototypeOf(message, prototype);
    next(error);
  });
}

const prototypeOf = (value: object): object | null => Object.getPrototypeOf(value) as object | null;
