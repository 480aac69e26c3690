import type { Express } from 'express';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { isExpressApp, layersFor, NOWHERE, routerOf } from './express-layers.js';
import { HANDLER_NAME, mountPath } from './request-handler.js';

/** What Express derives from `trust proxy`. */
const FROM_PROXY = ['ip', 'ips', 'protocol', 'hostname'];

const END_EVENTS = ['finish', 'close'];

type Prototypes = readonly [request: object | null, response: object | null];

/** The application that has passed one request to the agent, and gets it back if the agent has no route for it. */
export class HostApp {
  /** The host's `req.params`. */
  readonly params: object | undefined;
  readonly #request: IncomingMessage;
  readonly #response: ServerResponse;
  readonly #app: Express | undefined;
  readonly #prototypes: Prototypes;
  /** How many listeners the response had for each of {@link END_EVENTS} when the host passed it on. */
  readonly #listeners: readonly number[];
  #lent: readonly string[] = [];

  /** @param app - the host, if it is an Express app */
  constructor(request: IncomingMessage & { readonly params?: object }, response: ServerResponse, app: unknown) {
    this.params = request.params;
    this.#request = request;
    this.#response = response;
    this.#app = isExpressApp(app) ? app : undefined;
    this.#prototypes = [Reflect.getPrototypeOf(request), Reflect.getPrototypeOf(response)];
    this.#listeners = END_EVENTS.map((event) => response.listenerCount(event));
  }

  /** A sub-app inherits `trust proxy`. The agent's app does so for each request, because it may also have a port without the proxy. */
  lendTrust(to: Express): void {
    if (this.#app?.enabled('trust proxy') !== true || to.enabled('trust proxy')) return;
    this.#lent = FROM_PROXY.filter((name) => !Object.hasOwn(this.#request, name));
    for (const name of this.#lent) {
      const value: unknown = Reflect.get(this.#request, name);
      Reflect.defineProperty(this.#request, name, { value, configurable: true, writable: true });
    }
  }

  /** Undoes what the agent's app has done to the request and the response. */
  restore(): void {
    for (const name of this.#lent) Reflect.deleteProperty(this.#request, name);
    this.#swap(this.#prototypes);
  }

  /**
   * Gives the request and the response the host's prototypes while the API answers, because the hooks of the host's
   * middleware need its `req.app`. The listeners that contributions have added for the end of the response still run
   * with the agent's prototypes. Their other hooks work with those of any Express app.
   * @returns a function to call if the API has no route
   */
  enterApi(): (() => void) | undefined {
    if (this.#app === undefined) return undefined;
    const response = this.#response;
    let other: Prototypes | undefined = this.#swap(this.#prototypes);
    const toggle = (): void => void (other &&= this.#swap(other));
    for (const [at, event] of END_EVENTS.entries()) {
      const added = response.rawListeners(event).slice(this.#listeners[at]) as (() => void)[];
      if (added.length === 0) continue;
      for (const listener of added) response.off(event, listener);
      for (const listener of [toggle, ...added, toggle]) response.on(event, listener);
    }
    return () => (other = undefined);
  }

  /** Sets the prototypes of the request and the response, and returns their previous ones. */
  #swap([request, response]: Prototypes): Prototypes {
    const before = [Reflect.getPrototypeOf(this.#request), Reflect.getPrototypeOf(this.#response)] as const;
    Reflect.setPrototypeOf(this.#request, request);
    Reflect.setPrototypeOf(this.#response, response);
    return before;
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
