import type { AnyHttpRoute, HttpRouteContribution, RequestHandler } from '@steppe/http';
import { RouteTable, samplePath } from '@steppe/http/internal';
import { BUILT_IN_HEADER, viewOf } from '@steppe/values/internal';
import type { IncomingMessage } from 'node:http';
import type { AddedServices } from '../di/wiring/added-services.js';
import { NEWER_ROUTES } from '../di/wiring/newer-names.js';

const [API, RESERVED] = ['/v1/', '/v1/steppe/'];
/** Built-in paths that overlap newer ones. They have an origin too if a program passes in the built-in modules. */
const OLDER_PATTERNS: ReadonlySet<string> = new Set(['/v1/plugin/:id+', '/v1/volume/csi/:id+', '/v1/volume/host/:id']);

/** The extension whose Express routes would answer a request that the API does not take. */
type ExpressOwner = (methods: readonly string[], path: string) => string | undefined;

/** Moves each newer built-in route that would take requests from an extension below `/v1/steppe`. */
export class YieldedRoutes {
  readonly #moved = new Set<AnyHttpRoute>();
  /** The moved routes under their plain paths. */
  readonly #table: RouteTable;

  constructor(
    contributions: readonly HttpRouteContribution[],
    added: AddedServices | undefined,
    expressOwner: ExpressOwner,
  ) {
    const newer = new Map<string, AnyHttpRoute>();
    const others: (readonly [origin: string, table: RouteTable])[] = [];
    for (const contribution of added === undefined ? [] : contributions) {
      const origin = added?.originOf(contribution);
      for (const route of contribution.routes) {
        if (
          NEWER_ROUTES.has(nameOf(route)) &&
          !newer.has(nameOf(route)) &&
          added?.mayBeBuiltIn(contribution) === true
        ) {
          newer.set(nameOf(route), route);
        } else if (origin !== undefined && !isCatchAll(route) && !isOlder(route)) {
          if (route.path.startsWith(RESERVED)) added?.warnings.nameReserved(`${origin}: route ${route.path}`);
          others.push([origin, new RouteTable([{ routes: [route] }])]);
        }
      }
    }
    for (const route of newer.values()) {
      const methods = route.methods as readonly string[];
      const sample = samplePath(route.path);
      const rival = others.find(([, table]) => competes(table.match(sample)?.entry.routes[0], route));
      const origin = rival?.[0] ?? expressOwner(methods, sample);
      if (origin === undefined) continue;
      added?.warnings.nameTaken(origin, `route ${methods.join('|')} ${route.path}`, reservedPath(route.path));
      this.#moved.add(route);
    }
    this.#table = new RouteTable([{ routes: [...this.#moved] }]);
  }

  /** A route under the path at which it is served. */
  readonly placed = (route: AnyHttpRoute): AnyHttpRoute =>
    this.#moved.has(route) ? viewOf(route, new Map([['path', reservedPath(route.path)]])) : route;

  /** Steppe's commands and its console say that they mean the built-in route, so they keep working. */
  readonly servedUrl = ({ method = '', headers }: IncomingMessage, url: string): string => {
    const match = BUILT_IN_HEADER in headers ? this.#table.match(url.split('?', 1).join('')) : undefined;
    return match?.entry.byMethod.has(method) === true ? reservedPath(url) : url;
  };

  redirecting(handler: RequestHandler): RequestHandler {
    if (this.#moved.size === 0) return handler;
    return (request, response, next) => {
      request.url = this.servedUrl(request, request.url ?? '');
      handler(request, response, next);
    };
  }
}

const nameOf = ({ methods, path }: AnyHttpRoute): string => `${methods[0]} ${path}`;

const reservedPath = (path: string): string => RESERVED + path.slice(API.length);

const isOlder = (route: AnyHttpRoute): boolean => OLDER_PATTERNS.has(route.path) && !NEWER_ROUTES.has(nameOf(route));

/** A pattern such as `/v1/*` is meant for what nothing else answers. */
const isCatchAll = ({ path }: AnyHttpRoute): boolean => /^(\/v1)?\/[:*]/.test(path);

/** Routes with the same path can share it by method. Of two patterns, only one gets a request. */
function competes(other: AnyHttpRoute | undefined, { path, methods }: AnyHttpRoute): boolean {
  if (other === undefined) return false;
  return other.path !== path || other.methods === 'any' || other.methods.some((each) => methods.includes(each));
}
