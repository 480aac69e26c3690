import type { AclRule, AnyHttpRoute, ApiRequest, HttpRouteContribution, Reply } from '@steppe/http';
import { failureFields, SLOW_REPLY_MS } from '@steppe/http/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { isSteppeError } from '@steppe/values';
import { contract, viewOf } from '@steppe/values/internal';

/** Longer than any blocking query waits. */
const REPLY_LIMIT_MINUTES = 15;

export interface AddedRoutesDeps {
  /** `undefined` for a contribution that is built in. */
  readonly originOf: (contribution: object) => string | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Without a rate limit, which would drop the warnings about some extensions. */
  readonly startLogger: Logger;
}

/** Names a route in the log. */
type Source = Readonly<Record<'origin' | 'route', string>>;

/** Watches the routes of extensions: reports those that are open, do not answer, or break off a reply. */
export class AddedRoutes {
  readonly #aclEnabled: boolean;
  readonly #deps: AddedRoutesDeps;
  /** By the name of a route, because the route table makes copies. */
  readonly #origins = new Map<string, string>();
  /** Names of routes, by origin. */
  readonly #open = new Map<string, readonly string[]>();
  /** Cancels the timers of each request that waits for its handler. */
  readonly #waiting = new Set<() => void>();

  constructor({ aclEnabled }: { readonly aclEnabled: boolean }, deps: AddedRoutesDeps) {
    this.#aclEnabled = aclEnabled;
    this.#deps = deps;
  }

  /** Wraps the routes of an extension so that their calls are watched. Built-in routes are returned unchanged. */
  watched(contribution: HttpRouteContribution): HttpRouteContribution {
    const origin = this.#deps.originOf(contribution);
    const { routes } = contribution;
    return { routes: origin === undefined ? routes : routes.map((route) => this.#watchedRoute(route, origin)) };
  }

  originOf(route: AnyHttpRoute): string | undefined {
    return this.#origins.get(nameOf(route));
  }

  /** A misspelt constant is `undefined`, which cannot be told from a route that is meant to be open. */
  warnOfOpenRoutes(): void {
    for (const [origin, names] of this.#open)
      this.#deps.startLogger.warn('anyone may call these routes without a token', { origin, routes: names.join(', ') });
  }

  stop(): void {
    for (const cancel of this.#waiting) cancel();
  }

  #watchedRoute(route: AnyHttpRoute, origin: string): AnyHttpRoute {
    this.#origins.set(nameOf(route), origin);
    if (this.#aclEnabled && isOpen(route.acl))
      this.#open.set(origin, [...(this.#open.get(origin) ?? []), nameOf(route)]);
    const source = { origin, route: route.path };
    const handle: AnyHttpRoute['handle'] = (request) => {
      const reply = route.handle(request);
      const watch = (settled: Reply): Reply => this.#watchedBody(settled, request, source);
      return 'then' in reply ? this.#limit(reply, request, source).then(watch) : watch(reply);
    };
    return viewOf(route, new Map([['handle', handle]]));
  }

  #limit(reply: Promise<Reply>, request: ApiRequest<never>, source: Source): Promise<Reply> {
    const { clock, logger } = this.#deps;
    return new Promise((resolve, reject) => {
      const warning = request.query.has('index')
        ? undefined
        : clock.setTimer(SLOW_REPLY_MS, () =>
            logger.warn('route has not answered yet', { ...source, seconds: SLOW_REPLY_MS / 1_000 }),
          );
      const limit = clock.setTimer(REPLY_LIMIT_MINUTES * 60_000, () => {
        cancel();
        const at = { subject: `${source.origin}: route ${source.route}`, path: '' };
        reject(contract.violation(at, `has not answered within ${REPLY_LIMIT_MINUTES} minutes`));
      });
      const cancel = (): void => {
        warning?.cancel();
        limit.cancel();
        this.#waiting.delete(cancel);
      };
      this.#waiting.add(cancel);
      void reply.then(resolve, reject).then(cancel);
    });
  }

  /** Once the status is sent, an error can only be logged. */
  #watchedBody(reply: Reply, request: ApiRequest<never>, source: Source): Reply {
    const fail = (error: unknown): never => {
      if (!request.signal.aborted && !isSteppeError(error, 'READER_STALLED'))
        this.#deps.logger.error('reply failed after it had begun', { ...source, ...failureFields(error) });
      throw error;
    };
    if (reply.kind === 'stream') return { ...reply, run: (sink, options) => reply.run(sink, options).catch(fail) };
    if (reply.kind !== 'chunks') return reply;
    // Not a generator, which would delay `return` until the next chunk.
    const open = (): AsyncIterator<Uint8Array> => {
      const chunks = reply.body[Symbol.asyncIterator]();
      return viewOf(chunks, new Map([['next', () => chunks.next().catch(fail)]]));
    };
    return { ...reply, body: viewOf(reply.body, new Map([[Symbol.asyncIterator, open]])) };
  }
}

export const nameOf = ({ methods, path }: AnyHttpRoute): string =>
  `${methods === 'any' ? '*' : methods.join('|')} ${path}`;

function isOpen(acl: AclRule | undefined): boolean {
  if (acl === undefined) return true;
  const { requires, askedWhereAnswered = [], handlerChecks = [], later, filteredBy, precheck } = acl;
  const checks = requires.length + askedWhereAnswered.length + handlerChecks.length;
  return checks === 0 && (later ?? filteredBy ?? precheck) === undefined;
}
