import { isObject } from '@steppe/values/internal';
import type { IncomingMessage } from 'node:http';
import { NO_PARAMETERS, type PathEntry, type PathMatch } from '../routing/route-table.js';
import { HANDLER_NAME, named } from './request-handler.js';
import { traceRoutes } from './traced-routes.js';

/** What Express leaves on a request that has reached a route. */
interface RoutedRequest extends IncomingMessage {
  route?: object;
  params?: object;
  baseUrl?: string;
}

const ROUTES = new WeakMap<PathEntry, object>();

/**
 * Sets `req.route` and `req.params` for loggers, metrics and tracers, as a router of Express would. The host's own
 * parameters take precedence.
 * @param ofHost - the host's parameters, if the agent's own router has replaced them
 */
export function exposeRoute(request: RoutedRequest, { entry, parameters }: PathMatch, ofHost = request.params): void {
  traceRoutes(request);
  request.baseUrl ??= '';
  const isAdded = ofHost === undefined || (parameters !== NO_PARAMETERS && isObject(ofHost));
  // A subclass of the request may have only getters of these names, for which an assignment would throw.
  Reflect.set(request, 'route', ROUTES.get(entry) ?? createRoute(entry));
  Reflect.set(request, 'params', isAdded ? { ...parameters, ...ofHost } : ofHost);
}

function createRoute(entry: PathEntry): object {
  const names = entry.any === undefined ? [...entry.byMethod.keys()] : ['_all'];
  const methods = Object.fromEntries(names.map((name) => [name.toLowerCase(), true]));
  const handle = named((_request, _response, next) => next?.());
  const stack = Object.keys(methods).map((method) => ({
    name: HANDLER_NAME,
    handle,
    method: method === '_all' ? undefined : method,
  }));
  const route = { path: entry.path, methods, stack };
  ROUTES.set(entry, route);
  return route;
}
