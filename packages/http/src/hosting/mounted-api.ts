import type { Clock, Logger } from '@steppe/runtime';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { apiError } from '../errors/api-error.js';
import { ConnectionGuard } from '../listener/connection-guard.js';
import { mountPath, named, withoutTrailingSlashes, type RequestHandler } from './request-handler.js';

export interface MountedApiDeps {
  readonly handler: RequestHandler;
  /** Whether the API has a route for a path. */
  readonly hasRoute: (path: string) => boolean;
  /** Ends live streams so that their replies can end. */
  readonly onStop: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Grace period for in-flight responses when the agent stops. */
const DRAIN_MS = 1_000;

/** Serves the API in the HTTP server of another application, which owns the connections. */
export class MountedApi {
  readonly #deps: MountedApiDeps;
  readonly #guard: ConnectionGuard;
  readonly #inFlight = new Set<ServerResponse>();
  /** Why the API is unavailable; `undefined` while the agent is running. */
  #unavailable: 'has not started yet' | 'has stopped' | undefined = 'has not started yet';

  constructor(deps: MountedApiDeps) {
    this.#deps = deps;
    this.#guard = new ConnectionGuard(deps);
  }

  /** For servers that remove the path of the API from the URL, or serve the API at the root. */
  readonly handler: RequestHandler = named((request, response, next) => {
    if (this.#unavailable !== undefined || this.#isForApplication(request, next)) this.#serve(request, response, next);
    else this.#guard.serve(request, response, () => this.#serve(request, response, next));
  });

  #isForApplication({ url = '' }: IncomingMessage, next: unknown): boolean {
    return next !== undefined && !this.#deps.hasRoute(url.split('?', 1)[0] ?? '');
  }

  readonly #serve: RequestHandler = (request, response, next) => {
    // The caller has disconnected while middleware of the application was waiting. `close` has already fired, so
    // nothing would abort the request.
    if (response.destroyed) return;
    if (this.#unavailable === undefined) {
      this.#inFlight.add(response);
      response.on('close', () => this.#inFlight.delete(response));
      this.#deps.handler(request, response, next && this.#wrapNext(response, next));
      return;
    }
    if (this.#isForApplication(request, next)) next?.();
    else respondUnavailable(response, this.#unavailable);
  };

  /** For servers that leave the path of the API in the URL. @param path - such as `/cluster` */
  handlerAt(path: string): RequestHandler {
    const prefix = withoutTrailingSlashes(path);
    return named((request, response, next) => {
      const { url = '' } = request;
      const rest = url.slice(prefix.length);
      const isBelow = url.startsWith(prefix) && /^([/?]|$)/.test(rest);
      if (!isBelow) {
        if (next !== undefined) next();
        else response.writeHead(404).end();
        return;
      }
      if (!('originalUrl' in request)) Object.assign(request, { originalUrl: url });
      const above = mountPath(request);
      const moveTo = (baseUrl: string, to: string): void => void Object.assign(request, { baseUrl, url: to });
      moveTo(above + prefix, rest.startsWith('/') ? rest : `/${rest}`);
      const restoreAndNext = (error?: unknown): void => {
        moveTo(above, url);
        next?.(error);
      };
      this.handler(request, response, next && restoreAndNext);
    });
  }

  start(): void {
    this.#unavailable = undefined;
  }

  /** Resolves when all in-flight responses have ended. */
  async stop(): Promise<void> {
    this.#unavailable = 'has stopped';
    this.#guard.stop();
    this.#deps.onStop();
    const inFlight = Array.from(this.#inFlight);
    const ended = inFlight.map((response) => new Promise<void>((resolve) => response.once('close', () => resolve())));
    const drain = this.#deps.clock.setTimer(DRAIN_MS, () => {
      for (const response of inFlight) response.destroy();
    });
    await Promise.all(ended);
    drain.cancel();
  }

  /** The application handles requests without a route, so the agent does not wait for them when it stops. */
  #wrapNext(response: ServerResponse, next: (error?: unknown) => void): (error?: unknown) => void {
    return (error) => {
      this.#inFlight.delete(response);
      next(error);
    };
  }
}

export function respondUnavailable(response: ServerResponse, reason: string): void {
  const { detail, message } = apiError('AGENT_NOT_RUNNING', reason);
  response.writeHead(detail.status, { 'Content-Type': 'text/plain; charset=utf-8' }).end(message);
}
