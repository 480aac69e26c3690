import type { IncomingMessage } from 'node:http';
import { unescape } from 'node:querystring';
import { mountPath } from './request-handler.js';

/** All copies of OpenTelemetry in a process share these keys, so the agent needs no copy of its own. */
const API = Symbol.for('opentelemetry.js.api.1');
const RPC_METADATA = Symbol.for('OpenTelemetry SDK Context Key RPC_METADATA');

/** The instrumentation of `node:http` takes the name of its span and `http.route` from here. */
interface RpcMetadata {
  readonly type: string;
  route?: string | undefined;
}

interface Globals {
  readonly [API]?: { readonly context?: { active(): { getValue(key: symbol): RpcMetadata | undefined } } };
}

const TRACED = new WeakSet<object>();

/**
 * Tells OpenTelemetry of each route that a request reaches from now on. Its instrumentation of Express sees neither the
 * route table nor a bundled Express.
 * @returns a function that ends this; `undefined` if there is nothing to end
 */
export function traceRoutes(request: IncomingMessage & { readonly params?: object }): (() => void) | undefined {
  const metadata = (globalThis as Globals)[API]?.context?.active().getValue(RPC_METADATA);
  if (metadata?.type !== 'http' || TRACED.has(request)) return undefined;
  TRACED.add(request);
  const base = mountPath(request);
  const { route: ofHost = '' } = metadata;
  const isWhole = ofHost.split('/').length === base.split('/').length && !ofHost.includes('*');
  const patterns = new Map([[base, isWhole ? ofHost : patternOf(base, request.params)]]);
  onAssignment(request, 'baseUrl', (value) => {
    const above = mountPath(request);
    if (typeof value === 'string' && !patterns.has(value))
      patterns.set(value, (patterns.get(above) ?? above) + patternOf(value.slice(above.length), request.params));
  });
  onAssignment(request, 'route', (value) => {
    const { path } = Object(value) as { readonly path?: string | RegExp | readonly string[] };
    if (path === undefined || !TRACED.has(request)) return;
    const above = patterns.get(mountPath(request)) ?? '';
    metadata.route = path === '/' && above !== '' ? above : above + path.toString();
  });
  return () => void TRACED.delete(request);
}

/** Express does not keep the pattern at which a router is mounted, so this puts the names of parameters in place of their values. */
function patternOf(path: string, parameters: object = {}): string {
  const segments = path.split('/');
  for (const [name, value] of Object.entries(parameters).toReversed()) {
    const at = segments.findLastIndex((each) => unescape(each) === value);
    if (at > 0) segments[at] = `:${name}`;
  }
  return segments.join('/');
}

/** Calls back before each change. At the end of a response it is too late, because a failed request has left its router. */
export function onAssignment(request: object, name: string, listener: (value: unknown) => void): void {
  let current: unknown = Reflect.get(request, name);
  const set = (value: unknown): void => {
    listener(value);
    current = value;
  };
  Object.defineProperty(request, name, { configurable: true, enumerable: true, get: () => current, set });
}
