import type { Logger } from '@steppe/runtime';
import type { RequestHandler as Middleware } from 'express';
import { IncomingMessage, type Server } from 'node:http';
import type { Duplex } from 'node:stream';
import { headBytes } from '../listener/input-quota.js';
import { declineUpgrade } from '../socket/decline-upgrade.js';
import type { UpgradeHandler } from '../socket/upgrade-handler.js';
import { currentResponse, ignoreErrors } from '../socket/upgrade-response.js';
import type { WebSocketCalls } from '../socket/web-socket-calls.js';
import type { ExpressHost } from './express-host.js';
import { pathThrough, pathThroughServer } from './handshake-path.js';
import type { MountedApi } from './mounted-api.js';
import { HANDLER_NAME, withoutTrailingSlashes } from './request-handler.js';

export interface HostedUpgradesDeps {
  readonly sockets: WebSocketCalls;
  readonly api: MountedApi;
  readonly host: Pick<ExpressHost, 'isOwnApp' | 'isMountedIn'>;
  readonly logger: Logger;
}

/** Marks the listeners of agents, and the requests that one has taken. Several copies of this package can share a server. */
const OF_AGENT = Symbol.for('steppe.upgrade');

const NOT_MOUNTED = {
  message: 'a WebSocket of the API got status 404, because the application did not pass it to the agent',
  hint: 'if that is not intended, mount the agent at this path, or pass a middleware function to upgradeHandlerAt',
};
const PATTERN = {
  message: 'the path of upgradeHandlerAt is literal, so its parameter matches nothing',
  hint: 'call it for each handshake, with the path that the mount has matched',
};
const ANSWERED = {
  message: 'another upgrade listener has answered a WebSocket of the API',
  hint: 'let it ignore the paths of the API; a WebSocketServer of ws needs noServer for that',
};

/** Shares the `upgrade` event of a server with the application that owns it. */
export class HostedUpgrades {
  readonly #deps: HostedUpgradesDeps;
  readonly #warned = new Set<object>();

  constructor(deps: HostedUpgradesDeps) {
    this.#deps = deps;
  }

  /** @param first - gets each handshake before the API does. By default, the server's `request` listeners do. */
  handlerAt(path: string, first?: Middleware): UpgradeHandler {
    const { sockets, api, host, logger } = this.#deps;
    const prefix = withoutTrailingSlashes(path);
    if (prefix.includes('/:')) this.#warnOnce(PATTERN);
    const atPath = api.handlerAt(prefix);
    const isAgent = (listener: { readonly name: string }): boolean =>
      listener.name === HANDLER_NAME || host.isOwnApp(listener);
    const onNotFound = (): void => this.#warnOnce(NOT_MOUNTED);
    const deps = { api: atPath, host, isAgent, onNotFound, logger };
    const serve = first === undefined || host.isOwnApp(first) ? pathThroughServer(deps) : pathThrough(first, deps);
    const handler: UpgradeHandler = (given, socket, head) => {
      const request = toMessage(given);
      const { url = '' } = request;
      const { server } = request.socket as { readonly server?: Server | null };
      if (!url.startsWith(`${prefix}/`) || !sockets.isHandshake(request, url.slice(prefix.length))) {
        if (server && request === given) declineIfLeft(server, request, socket, head);
        return false;
      }
      if (!take(request)) return true;
      ignoreErrors(socket);
      afterOtherListeners(request, head, (isAnswered) => {
        if (isAnswered) this.#warnOnce(ANSWERED);
        else
          sockets.begin(request, socket, head, (_, response) => {
            // The program may have changed the URL only for this call, and may read it again when the socket closes.
            const left = request.url;
            request.url = url;
            serve(request, response);
            if (first === undefined) response.once('finish', () => (request.url = left));
          });
      });
      return true;
    };
    return Object.assign(handler, { [OF_AGENT]: true });
  }

  #warnOnce(warning: typeof NOT_MOUNTED): void {
    if (!this.#warned.has(warning)) this.#deps.logger.warn(warning.message, { hint: warning.hint });
    this.#warned.add(warning);
  }
}

/** Wraps a plain copy of a request, such as one with another URL, in the stream that middleware needs. */
function toMessage(request: IncomingMessage): IncomingMessage {
  if (Object.hasOwn(request, 'socket') && typeof request.resume === 'function') return request;
  const { method, url, headers, rawHeaders = [] } = request as Partial<IncomingMessage>;
  const version = { httpVersion: '1.1', httpVersionMajor: 1, httpVersionMinor: 1 };
  return Object.assign(new IncomingMessage(request.socket), { method, url, headers, rawHeaders, ...version });
}

/** @returns false if an agent has taken the request before */
const take = (request: IncomingMessage): boolean => !(OF_AGENT in request) && Reflect.set(request, OF_AGENT, true);

/**
 * A server without `upgrade` listeners answers upgrades as ordinary requests, and an agent must not change that. Another
 * listener may take a WebSocket at any later time, so beside one, only untouched offers of HTTP/2 are declined.
 */
function declineIfLeft(server: Server, request: IncomingMessage, socket: Duplex, head: Buffer): void {
  const listeners = server.listeners('upgrade');
  const isAlone = listeners.length > 0 && listeners.every((each) => OF_AGENT in each);
  if (!isAlone && request.headers.upgrade?.toLowerCase() !== 'h2c') return;
  afterOtherListeners(request, head, (isAnswered) => {
    const isTouched = isAnswered || socket.readableFlowing !== null || currentResponse(socket)?.req === request;
    if ((isAlone || !isTouched) && take(request)) declineUpgrade(server, request, socket, head);
  });
}

/** Bytes of a request line and of the empty line, apart from the method and the URL. */
const LINE_BYTES = '  HTTP/1.1\r\n\r\n'.length;

function afterOtherListeners(request: IncomingMessage, head: Buffer, proceed: (isAnswered: boolean) => void): void {
  const { socket, method = '', rawHeaders } = request;
  const requestBytes = method.length + LINE_BYTES + headBytes(request) + 2 * rawHeaders.length + head.length;
  // Unless the connection has had other requests, whatever was written comes from an earlier listener.
  const before = socket.bytesRead > requestBytes ? socket.bytesWritten : 0;
  process.nextTick(() => proceed(socket.bytesWritten > before && currentResponse(socket) === undefined));
}
