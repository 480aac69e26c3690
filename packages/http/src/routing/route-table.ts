import type { Reply } from '../reply/reply.js';
import type { AnyHttpRoute, HttpRouteContribution } from './route.js';
import type { PathParameters } from '../request/path-parameters.js';

/** All routes of a path. */
export interface PathEntry {
  readonly path: string;
  readonly byMethod: ReadonlyMap<string, AnyHttpRoute>;
  /** The route for all methods. */
  readonly any: AnyHttpRoute | undefined;
  readonly routes: readonly AnyHttpRoute[];
  /** Whether one of the routes has `cors`. */
  readonly cors: boolean;
}

export interface PathMatch {
  readonly entry: PathEntry;
  readonly parameters: PathParameters;
}

export const NO_PARAMETERS: PathParameters = Object.freeze({});

/** The first position at which most paths differ. */
const KEY_AT = '/v1/'.length;

interface MutableEntry {
  readonly path: string;
  readonly byMethod: Map<string, AnyHttpRoute>;
  any: AnyHttpRoute | undefined;
  readonly routes: AnyHttpRoute[];
  cors: boolean;
}

interface Prefix {
  readonly prefix: string;
  readonly entry: PathEntry;
}

interface Segment extends Prefix {
  /** The path after the last parameter; empty if there is none. */
  readonly suffix: string;
  readonly name: string;
  /** Whether the parameter may contain slashes. */
  readonly allowsSlashes: boolean;
  /** A second parameter, without slashes, and the literal between the two. */
  readonly second: { readonly between: string; readonly name: string } | undefined;
}

/** Sorts more specific paths first: parameters without slashes, then longer prefixes, then longer literal suffixes. */
const bySpecificity = (a: Segment, b: Segment): number =>
  Number(a.allowsSlashes) - Number(b.allowsSlashes) ||
  b.prefix.length - a.prefix.length ||
  restLength(b) - restLength(a);

const restLength = ({ second, suffix }: Segment): number => (second?.between.length ?? 0) + suffix.length;

/** The compiled route table: finds exact paths with a map lookup, and the few parameterized ones by their prefix. */
export class RouteTable {
  readonly routes: readonly AnyHttpRoute[];
  readonly #exact = new Map<string, PathMatch>();
  readonly #segments: Segment[] = [];
  /** The segments that can match a path, by its character at {@link KEY_AT}. */
  readonly #candidates = new Map<string | undefined, readonly Segment[]>();
  readonly #subtrees: Prefix[] = [];

  /** @throws an `Error` naming method and path if two contributions share them */
  constructor(contributions: readonly HttpRouteContribution[]) {
    const entries = new Map<string, MutableEntry>();
    this.routes = contributions.flatMap((contribution) => contribution.routes);
    for (const route of this.routes) {
      const entry = entries.get(route.path) ?? emptyEntry(route.path);
      entries.set(route.path, entry);
      addToEntry(entry, route);
    }
    for (const entry of entries.values()) this.#index(entry);
    this.#segments.sort(bySpecificity);
    for (const key of new Set(this.#segments.map(({ prefix }) => prefix[KEY_AT])))
      this.#candidates.set(
        key,
        this.#segments.filter(({ prefix }) => (prefix[KEY_AT] ?? key) === key),
      );
  }

  match(path: string): PathMatch | undefined {
    const exact = this.#exact.get(path);
    if (exact !== undefined) return exact;
    for (const segment of this.#candidates.get(path[KEY_AT]) ?? this.#segments) {
      const { prefix, suffix, entry } = segment;
      if (!path.startsWith(prefix) || !path.endsWith(suffix)) continue;
      const parameters = parametersIn(path.slice(prefix.length, path.length - suffix.length), segment);
      if (parameters !== undefined) return { entry, parameters };
    }
    for (const { prefix, entry: candidate } of this.#subtrees) {
      if (path.startsWith(prefix)) return { entry: candidate, parameters: { '*': decode(path.slice(prefix.length)) } };
    }
    return undefined;
  }

  /** Whether `path` is a subtree without its trailing slash. */
  isSubtreeRoot(path: string): boolean {
    return this.#subtrees.some(({ prefix }) => prefix === `${path}/`);
  }

  #index(entry: PathEntry): void {
    const subtree = /^(.*\/)\*$/.exec(entry.path);
    // super-linear: the paths of routes are written in code; no request gets here.
    const segment = /^(.*?\/):(\w+)(\+?)(?:(\/.+\/):(\w+))?(\/.+)?$/.exec(entry.path);
    if (subtree?.[1] !== undefined) this.#subtrees.push({ prefix: subtree[1], entry });
    else if (segment !== null) {
      const [, prefix = '', name = '', plus = '', between = '', other, suffix = ''] = segment;
      const second = other === undefined ? undefined : { between, name: other };
      this.#segments.push({ prefix, name, suffix, allowsSlashes: plus !== '', second, entry });
    } else this.#exact.set(entry.path, { entry, parameters: NO_PARAMETERS });
  }
}

const emptyEntry = (path: string): MutableEntry => ({
  path,
  byMethod: new Map(),
  any: undefined,
  routes: [],
  cors: false,
});

/** The route of a path for a method; `undefined` if the path does not support it. */
export const routeFor = ({ entry }: PathMatch, method: string): AnyHttpRoute | undefined =>
  entry.any ?? entry.byMethod.get(method);

function addToEntry(entry: MutableEntry, route: AnyHttpRoute): void {
  for (const [method, handler] of acceptedMethods(route)) {
    if (entry.any !== undefined || entry.byMethod.has(method) || (method === 'any' && entry.byMethod.size > 0)) {
      throw new Error(`two contributions to HttpRouteContribution declare ${method} ${route.path}`);
    }
    if (method === 'any') entry.any = handler;
    else entry.byMethod.set(method, handler);
  }
  entry.routes.push(route);
  if (route.cors === true) entry.cors = true;
}

/** The methods that a route accepts, each with the route that handles it. */
function acceptedMethods(route: AnyHttpRoute): readonly (readonly [method: string, handler: AnyHttpRoute])[] {
  const { methods, cors, mutates } = route;
  if (methods === 'any') return [['any', route]];
  const named = methods.map((method) => [method, route] as const);
  // Callers do not expect `HEAD` to change anything.
  if (cors !== true || mutates === true || !methods.includes('GET') || methods.includes('HEAD')) return named;
  return [...named, ['HEAD', headRoute(route)]];
}

/** Extracts the path parameters; `undefined` if the path does not match. */
function parametersIn(text: string, { name, allowsSlashes, second }: Segment): PathParameters | undefined {
  const end = second === undefined ? text.length : text.lastIndexOf(second.between);
  // Negative if the fixed part is missing.
  if (end <= 0) return undefined;
  const value = text.slice(0, end);
  if (!allowsSlashes && value.includes('/')) return undefined;
  if (second === undefined) return { [name]: decode(value) };
  const last = text.slice(end + second.between.length);
  return last === '' || last.includes('/') ? undefined : { [name]: decode(value), [second.name]: decode(last) };
}

/** Decodes a segment; invalid percent-encoding is kept as it is. */
function decode(segment: string): string {
  if (!segment.includes('%')) return segment;
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

/** The `HEAD` variant of a `GET` route: the same headers without the body. */
function headRoute(route: AnyHttpRoute): AnyHttpRoute {
  return { ...route, handle: async (request) => withoutBody(await route.handle(request)) };
}

/**
 * Finite bodies are discarded when the reply is written; a stream may be endless, so it starts with an aborted signal.
 */
function withoutBody(reply: Reply): Reply {
  if (reply.kind !== 'stream') return reply;
  const signal = AbortSignal.abort(new Error('the body is not read'));
  return { ...reply, breaksOnError: false, run: (sink) => reply.run(sink, { signal }) };
}
