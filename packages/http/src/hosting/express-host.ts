import type { ServerResponse } from 'node:http';
import type { Express } from 'express';
import type { Contribution } from '@steppe/runtime';
import { inOrder } from '@steppe/runtime';
import type { ApiDispatcher } from '../pipeline/api-dispatcher.js';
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

/**
 * Hosts the API on an Express app, together with the contributions. Without contributions, Express is not loaded, because
 * it takes much memory. If nothing is mounted before the API, requests go to the API first and only then to Express:
 * Express changes the prototype of each request and response, which costs several times as much as the rest of the
 * processing (docs/design.md).
 */
export function createExpressHost(
  dispatcher: ApiDispatcher,
  contributions: readonly ExpressContribution[],
): RequestHandler {
  if (contributions.length === 0) return withoutExpress(dispatcher);
  const app = loadExpress()();
  app.disable('x-powered-by');
  app.disable('etag');
  const ordered = inOrder(contributions);
  const inFront = ordered.filter(({ order = 0 }) => order < 0);
  for (const contribution of inFront) contribution.mount(app);
  if (inFront.length > 0) {
    app.use((request, response, next) => {
      if (!dispatcher.handle(request, response)) next();
    });
  }
  for (const contribution of ordered.slice(inFront.length)) contribution.mount(app);
  /** Responses whose requests go on to a host application if nothing matches. */
  const passedOn = new WeakSet<object>();
  app.use((_request, response, next) => {
    if (passedOn.has(response)) {
      next();
      return;
    }
    answerNotFound(response);
  });
  const toExpress: RequestHandler = (request, response, next) => {
    if (next !== undefined) passedOn.add(response);
    handleAsGuest(app, request, response, next);
  };
  if (inFront.length > 0) return toExpress;
  return (request, response, next) => {
    if (!dispatcher.handle(request, response)) toExpress(request, response, next);
  };
}

/** Hosts the API alone, which needs no Express. */
function withoutExpress(dispatcher: ApiDispatcher): RequestHandler {
  return (request, response, next) => {
    if (dispatcher.handle(request, response)) return;
    if (next === undefined) answerNotFound(response);
    else next();
  };
}

function answerNotFound(response: ServerResponse): void {
  response.statusCode = 404;
  response.end();
}

/** Runs an Express app. If it passes a request on, the next application gets it with its own prototypes. */
function handleAsGuest(app: RequestHandler, ...[request, response, next]: Parameters<RequestHandler>): void {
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
