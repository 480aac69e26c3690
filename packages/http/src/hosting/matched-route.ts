import type { IncomingMessage } from 'node:http';
import { NO_PARAMETERS, type PathEntry, type PathMatch } from '../routing/route-table.js';
import { traceRoutes } from './traced-routes.js';

/** What Express leaves on a request that has reached a route. */
interface RoutedRequest extends IncomingMessage {
  route?: object;
  params?: object;
  baseUrl?: string;
}

const ROUTES = new WeakMap<PathEntry, object>();

/** Shows the route of the API to loggers, metrics and tracers, as a router of Express would. */
export function exposeRoute(request: RoutedRequest, { entry, parameters }: PathMatch): void {
  traceRoutes(request);
  request.baseUrl ??= '';
  request.route = ROUTES.get(entry) ?? createRoute(entry);
  request.params = parameters === NO_PARAMETERS ? {} : { ...parameters };
}

function createRoute(entry: PathEntry): object {
  const names = entry.any === undefined ? [...entry.byMethod.keys()] : ['_all'];
  const methods = Object.fromEntries(names.map((name) => [name.toLowerCase(), true]));
  const route = { path: entry.path, methods, stack: [] };
  ROUTES.set(entry, route);
  return route;
}
