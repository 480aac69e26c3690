import type { Express } from 'express';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { isExpressApp, layersFor, NOWHERE, routerOf } from './express-layers.js';
import { HANDLER_NAME, mountPath } from './request-handler.js';

/** What Express derives from `trust proxy`. */
const FROM_PROXY = ['ip', 'ips', 'protocol', 'hostname'];

/** The application that has passed one request to the agent, and gets it back if the agent has no route for it. */
export class HostApp {
  readonly #request: IncomingMessage;
  readonly #app: Express | undefined;
  readonly #prototypes: readonly (readonly [message: object, prototype: object | null])[];

  /** @param app - the host, if it is an Express app */
  constructor(request: IncomingMessage, response: ServerResponse, app: unknown) {
    this.#request = request;
    this.#app = isExpressApp(app) ? app : undefined;
    this.#prototypes = [request, response].map((message) => [message, Reflect.getPrototypeOf(message)]);
  }

  /** A sub-app inherits `trust proxy`. The agent's app does so for each request, because it may also have a port without the proxy. */
  lendTrust(to: Express): void {
    if (this.#app?.enabled('trust proxy') !== true || to.enabled('trust proxy')) return;
    for (const name of FROM_PROXY) {
      const value: unknown = Reflect.get(this.#request, name);
      Reflect.defineProperty(this.#request, name, { value, configurable: true, writable: true });
    }
  }

  /** Undoes what the agent's app has done to the request and the response. */
  restore(): void {
    for (const [message, prototype] of this.#prototypes) Reflect.setPrototypeOf(message, prototype);
  }

  /** While the API answers, the hooks of the host's middleware need its `req.app`. Those of contributions need some Express. */
  restoreIfExpress(): void {
    if (this.#app !== undefined) this.restore();
  }

  /** Whether the host may have a page of its own at a path that the agent would only redirect. */
  claims(path: string): boolean {
    const whole = mountPath(this.#request) + path;
    if (this.#app === undefined) return whole === '/';
    const { stack } = routerOf(this.#app);
    const later = stack.slice(stack.findIndex(({ name }) => name === HANDLER_NAME || name === 'mounted_app') + 1);
    // A home page can also come from middleware, such as `express.static`.
    if (whole === '/') return layersFor(later, whole).length > 0;
    // What takes every path below the agent is a fallback, or the agent itself.
    const fallbacks = layersFor(later, mountPath(this.#request) + NOWHERE);
    return layersFor(later, whole).some((layer) => layer.route !== undefined && !fallbacks.includes(layer));
  }
}
