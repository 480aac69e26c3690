import type { Clock, Contribution, LogFields, Logger } from '@steppe/runtime';
import type { ErrorRequestHandler, Express, Request, RequestHandler, Response } from 'express';
import { failureFields } from '../errors/failure-fields.js';
import { isMeantFor, NOWHERE, routerOf, type Layer } from './express-layers.js';

/** After this time without a reply, the extension that holds a request is named in the log. */
export const SLOW_REPLY_MS = 30_000;

export interface MiddlewareWatchDeps {
  /** `undefined` for a contribution that is built in. */
  readonly originOf: (contribution: object) => string | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The stay of a request in the layers of one contribution. */
interface Visit {
  readonly origin: string;
  readonly path: string;
  cancelWarning?: () => void;
}

/** Names the extension whose middleware fails a request, or neither answers it nor passes it on. */
export class MiddlewareWatch {
  readonly #deps: MiddlewareWatchDeps;
  /** Both by response. */
  readonly #visits = new WeakMap<object, Visit>();
  readonly #failed = new WeakMap<object, Visit>();
  readonly #behindApi: { readonly origin: string; readonly layers: readonly Layer[] }[] = [];

  constructor(deps: MiddlewareWatchDeps) {
    this.#deps = deps;
  }

  /**
   * Mounts a contribution between layers that note when a request enters and leaves it.
   * @param isFirst - reading the router creates it, after which settings such as `strict routing` have no effect
   */
  mount(app: Express, contribution: Contribution & { mount(app: Express): void }, isFirst: boolean): void {
    const origin = this.#deps.originOf(contribution);
    if (origin === undefined) return contribution.mount(app);
    const start = isFirst ? 0 : routerOf(app).stack.length;
    contribution.mount(app);
    const { stack } = routerOf(app);
    // Any layer would cost the API its shortcut.
    if (stack.length === start) return;
    if ((contribution.order ?? 0) >= 0) this.#behindApi.push({ origin, layers: stack.slice(start) });
    const enter: RequestHandler = (request, response, next) => {
      // In Express 4, the first layer has no `request.path` yet.
      const visit = { origin, path: request.url.split('?', 1).join('') };
      this.#visits.set(response, visit);
      next();
      if (this.#visits.get(response) === visit) this.#warnLater(visit, request, response);
    };
    const leave: RequestHandler = (_request, response, next) => {
      this.#leave(response);
      next();
    };
    const fail: ErrorRequestHandler = (error, _request, response, next) => {
      const visit = this.#leave(response);
      if (visit !== undefined) this.#failed.set(response, visit);
      next(error);
    };
    app.use(leave, fail, enter);
    stack.splice(start, 0, ...stack.splice(-1));
  }

  /** The extensions that have mounted a route for such a request behind the API. */
  ownersOf(methods: readonly string[], path: string): readonly string[] {
    // A pattern such as `/:user/:page` also matches when either of the first two segments is another one.
    const controls = [NOWHERE, path.replace(/^\/[^/]*/, '/nowhere'), path.replace(/^(\/v1)?\/[^/]*/, '$1/nowhere')];
    return this.#behindApi
      .filter(({ layers }) =>
        layers.some((layer) => controls.every((each) => isMeantFor([layer], methods, path, each))),
      )
      .map(({ origin }) => origin);
  }

  /** The log fields for an error, if it comes from the middleware of an extension. */
  failureOf(response: object, error: unknown): LogFields | undefined {
    const visit = this.#failed.get(response);
    return visit && { origin: visit.origin, path: visit.path, ...failureFields(error) };
  }

  #leave(response: Response): Visit | undefined {
    const visit = this.#visits.get(response);
    this.#visits.delete(response);
    visit?.cancelWarning?.();
    return visit;
  }

  #warnLater(visit: Visit, { originalUrl }: Request, response: Response): void {
    if (response.headersSent || response.destroyed || /[?&]index=/.test(originalUrl)) return;
    const { clock, logger } = this.#deps;
    const timer = clock.setTimer(SLOW_REPLY_MS, () => {
      const fields = { origin: visit.origin, path: visit.path, seconds: SLOW_REPLY_MS / 1_000 };
      if (!response.headersSent) logger.warn('middleware has neither answered nor called next()', fields);
    });
    const cancel = (): void => {
      timer.cancel();
      response.off('close', cancel);
    };
    visit.cancelWarning = cancel;
    response.on('close', cancel);
  }
}
