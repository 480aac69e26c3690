import type { Logger } from '@steppe/runtime';
import type { Express, RequestHandler as Middleware } from 'express';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { createExpressApp, sendError, type ExpressHost } from './express-host.js';
import { isExpressApp, layersFor, routerOf, type Layer } from './express-layers.js';
import { HANDLER_NAME, type RequestHandler } from './request-handler.js';

export interface HandshakePathDeps {
  readonly api: RequestHandler;
  readonly host: Pick<ExpressHost, 'isMountedIn'>;
  /** Whether a listener for requests is the agent itself. */
  readonly isAgent: (listener: { readonly name: string }) => boolean;
  /** Called when a handshake has got a 404 that the program may not have meant. */
  readonly onNotFound: () => void;
  readonly logger: Logger;
}

/** Express 4 puts these into every app. */
const BUILT_IN_LAYERS = new Set(['query', 'expressInit']);

/**
 * Passes handshakes through the app, router or middleware of a host. A guard calls `next` to admit a caller, and a
 * conditional mount to turn one away. Both can be plain functions, so what `next` means follows from the place of the app.
 */
export function pathThrough(
  first: Middleware,
  { api, host, isAgent, onNotFound, logger }: HandshakePathDeps,
): RequestHandler {
  if (typeof first !== 'function')
    throw new TypeError('the second argument of upgradeHandlerAt must be an Express app or a middleware function');
  const app: RequestHandler = isExpressApp(first) ? first : createExpressApp().use(first);

  function proceed(request: IncomingMessage, response: ServerResponse, url: string): void {
    const { server } = request.socket as { readonly server?: Server | null };
    const listeners = server?.listeners('request') ?? [];
    const layers = layersOf(first);
    const isMounted = layers !== undefined && hasAgent(layers);
    const isServed = listeners.includes(first);
    const isOnlyGuard = isServed
      ? hasOnlyOtherRoutes(first, url)
      : layers === undefined ||
        listeners.every(
          (each) =>
            isAgent(each) || showsAgent(each, url) || host.isMountedIn(each, url) || hasOnlyOtherRoutes(each, url),
        );
    if (isOnlyGuard && !isMounted) return api(request, response);
    if (!isMounted) response.once('finish', () => response.statusCode === 404 && onNotFound());
    request.url = url;
    // The server may pass its requests to the app through a wrapper, as with Socket.IO, so only it knows where they go.
    if (!isServed && server?.emit('request', request, response) === true) return;
    // An empty app has the 404 of Express.
    const notFound: RequestHandler = createExpressApp();
    notFound(request, response);
  }

  return (request, response) => {
    const { url = '' } = request;
    app(request, response, (error) => (error ? sendError(response, error, logger) : proceed(request, response, url)));
  };
}

/** `undefined` for anything but an app or a router. */
const layersOf = (handler: object): readonly Layer[] | undefined =>
  isExpressApp(handler) ? routerOf(handler).stack : (handler as Partial<Layer['handle']>).stack;

const hasAgent = (layers: readonly Layer[]): boolean =>
  layers.some(({ name, handle, route }) => name === HANDLER_NAME || hasAgent(route?.stack ?? layersOf(handle) ?? []));

const layersAt = (app: Express, url: string): readonly Layer[] =>
  layersFor(routerOf(app).stack, url.split('?', 1).join(''));

const showsAgent = (listener: object, url: string): boolean =>
  isExpressApp(listener) && hasAgent(layersAt(listener, url));

/** Such an app has no middleware that could hide a mount. */
function hasOnlyOtherRoutes(listener: object, url: string): boolean {
  if (!isExpressApp(listener)) return false;
  const isMiddleware = ({ name, route }: Layer): boolean => route === undefined && !BUILT_IN_LAYERS.has(name);
  return (
    !routerOf(listener).stack.some(isMiddleware) && layersAt(listener, url).every(({ route }) => route === undefined)
  );
}
