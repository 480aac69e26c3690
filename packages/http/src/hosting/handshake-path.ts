import type { Logger } from '@steppe/runtime';
import type { Express, RequestHandler as Middleware } from 'express';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { createExpressApp, sendError, type ExpressHost } from './express-host.js';
import { isExpressApp, layersFor, routerOf, type Layer } from './express-layers.js';
import { HANDLER_NAME, type RequestHandler } from './request-handler.js';
import { onAssignment } from './traced-routes.js';

export interface HandshakePathDeps {
  readonly api: RequestHandler;
  readonly host: Pick<ExpressHost, 'isMountedIn'>;
  /** Whether a `request` listener of the server is the agent itself. */
  readonly isAgent: (listener: { readonly name: string }) => boolean;
  /** Called when the host has answered a handshake with 404, which the program may not have intended. */
  readonly onNotFound: () => void;
  readonly logger: Logger;
}

/** The names of the layers that Express 4 puts into every app. */
const BUILT_IN_LAYERS = new Set(['query', 'expressInit']);

/** The pending detour of each handshake: see {@link takeDetour}. */
const DETOURS = new WeakMap<IncomingMessage, () => boolean>();
/** The handshakes that have reached the API. A 404 for one of them comes from the API, and not from the host. */
const REACHED = new WeakSet<IncomingMessage>();

/**
 * Sends handshakes through the server's `request` listeners, so that they pass whatever the host puts before the agent.
 */
export const pathThroughServer =
  ({ api, isAgent, onNotFound }: HandshakePathDeps): RequestHandler =>
  (request, response) => {
    const server = serverOf(request);
    if (server?.listeners('request').every(isAgent) === true) return api(request, response);
    response.once('finish', () => response.statusCode === 404 && !REACHED.has(request) && onNotFound());
    if (server === undefined) notFound(request, response);
    else server.emit('request', request, response);
  };

/**
 * Passes handshakes through the app, router or middleware of a host. A guard calls `next` to admit a caller, whereas a
 * conditional mount calls it to turn one away. Both can be plain functions, so the meaning of `next` is inferred from
 * where the app is mounted.
 */
export function pathThrough(
  first: Middleware,
  { api, host, isAgent, onNotFound, logger }: HandshakePathDeps,
): RequestHandler {
  if (typeof first !== 'function')
    throw new TypeError('the second argument of upgradeHandlerAt must be an Express app or a middleware function');
  const app: RequestHandler = isExpressApp(first) ? first : createExpressApp().use(first);

  /** Whether a `request` listener can be inspected for the agent's mount, so that it cannot hide one. */
  const isPlain = (listener: { readonly name: string }, url: string): boolean =>
    isAgent(listener) ||
    showsAgent(listener, url) ||
    host.isMountedIn(listener, url) ||
    hasOnlyOtherRoutes(listener, url);

  const mountsAgent = (): boolean => hasAgent(layersOf(first) ?? []) || host.isMountedIn(first);

  const pass = (request: IncomingMessage, response: ServerResponse, next: () => void): void =>
    app(request, response, (error) => (error ? sendError(response, error, logger) : next()));

  function proceed(request: IncomingMessage, response: ServerResponse, url: string): void {
    const isServed = listenersOf(request).includes(first);
    if (!mountsAgent() && (!isServed || hasOnlyOtherRoutes(first, url))) return api(request, response);
    warnOfNotFound(response);
    request.url = url;
    if (isServed || serverOf(request)?.emit('request', request, response) !== true) notFound(request, response);
  }

  function warnOfNotFound(response: ServerResponse): void {
    if (!mountsAgent()) response.once('finish', () => response.statusCode === 404 && onNotFound());
  }

  /**
   * Sends the handshake through the server's listeners. Only they know the way to an app that is behind a login, a
   * virtual host, or a wrapper such as Socket.IO's.
   */
  function passFromServer(request: IncomingMessage & { readonly app?: unknown }, response: ServerResponse): void {
    const { url = '' } = request;
    // A router does not set `request.app`, so one that the server has mounted is assumed to be passed.
    let hasPassed = mountsAgent() && listenersOf(request).some((each) => contains(layersOf(each) ?? [], first));
    onAssignment(request, 'params', () => (hasPassed ||= request.app === first));
    DETOURS.set(request, () => {
      if (hasPassed) return false;
      // The handshake has reached the API through another mount, which must not let it skip the app.
      pass(Object.assign(request, { url, baseUrl: '' }), response, () =>
        (mountsAgent() ? notFound : api)(request, response),
      );
      return true;
    });
    warnOfNotFound(response);
    serverOf(request)?.emit('request', request, response);
  }

  function mayBeInner(request: IncomingMessage, url: string): boolean {
    const listeners = listenersOf(request);
    if (layersOf(first) === undefined || listeners.includes(first)) return false;
    return listeners.some((each) =>
      mountsAgent() ? !isAgent(each) && !hasOnlyOtherRoutes(each, url) : !isPlain(each, url),
    );
  }

  return (request, response) => {
    const { url = '' } = request;
    if (mayBeInner(request, url)) passFromServer(request, response);
    else pass(request, response, () => proceed(request, response, url));
  };
}

/**
 * Call this when a handshake reaches the API. If the handshake has skipped the host's app, it is sent there first.
 * @returns whether the handshake was sent to the app
 */
export function takeDetour(request: IncomingMessage): boolean {
  const detour = DETOURS.get(request);
  DETOURS.delete(request);
  REACHED.add(request);
  return detour?.() === true;
}

const serverOf = (request: IncomingMessage): Server | undefined =>
  (request.socket as { readonly server?: Server | null }).server ?? undefined;

const listenersOf = (request: IncomingMessage): readonly { readonly name: string }[] =>
  serverOf(request)?.listeners('request') ?? [];

/** Sends the 404 page of Express, by way of an empty app. */
function notFound(request: IncomingMessage, response: ServerResponse): void {
  const empty: RequestHandler = createExpressApp();
  empty(request, response);
}

const contains = (layers: readonly Layer[], handler: object): boolean =>
  layers.some(({ handle }) => handle === handler || contains(handle.stack ?? [], handler));

/** Returns the layers of an app or a router, and `undefined` for any other handler. */
const layersOf = (handler: object): readonly Layer[] | undefined =>
  isExpressApp(handler) ? routerOf(handler).stack : (handler as Partial<Layer['handle']>).stack;

const hasAgent = (layers: readonly Layer[]): boolean =>
  layers.some(({ name, handle, route }) => name === HANDLER_NAME || hasAgent(route?.stack ?? layersOf(handle) ?? []));

const layersAt = (app: Express, url: string): readonly Layer[] =>
  layersFor(routerOf(app).stack, url.split('?', 1).join(''));

const showsAgent = (listener: object, url: string): boolean =>
  isExpressApp(listener) && hasAgent(layersAt(listener, url));

/** Whether a listener is an app with no route for the URL, and with no middleware that could hide a mount. */
function hasOnlyOtherRoutes(listener: object, url: string): boolean {
  if (!isExpressApp(listener)) return false;
  const isMiddleware = ({ name, route }: Layer): boolean => route === undefined && !BUILT_IN_LAYERS.has(name);
  return (
    !routerOf(listener).stack.some(isMiddleware) && layersAt(listener, url).every(({ route }) => route === undefined)
  );
}
