import type { Express } from 'express';

/** What the router of Express keeps for each `use` and each route. */
export interface Layer {
  readonly name: string;
  /** The part of the path that the last call of `match` has matched, in older routers. Newer ones return it. */
  readonly path?: string | undefined;
  readonly route?: Route | undefined;
  readonly handle: { readonly length: number; readonly stack?: readonly Layer[] };
  match(path: string): boolean | { readonly path: string };
}

interface Route {
  readonly path: unknown;
  readonly methods: Readonly<Record<string, boolean>>;
  readonly stack: readonly Layer[];
}

/** The types of Express leave out most of this. */
export interface Router {
  readonly stack: Layer[];
  strict: boolean;
  caseSensitive: boolean;
  use: (...given: unknown[]) => unknown;
  route: (...given: unknown[]) => unknown;
}

export const isExpressApp = (value: unknown): value is Express =>
  typeof value === 'function' && 'handle' in value && 'set' in value;

/** The router of an app of Express 4 or 5. Reading it creates it. */
export function routerOf(app: Express): Router {
  const inner = app as unknown as { lazyrouter?(): void; readonly _router?: Router; readonly router: Router };
  inner.lazyrouter?.();
  return inner._router ?? inner.router;
}

/** Stands for a parameter in the path of a request. */
const ANY_VALUE = 'x';
/** No route has this path, so a layer that matches it takes whatever is left. */
export const NOWHERE = '/v1/steppe/nowhere';

/** A path that a pattern matches. */
export const samplePath = (pattern: string): string => pattern.replaceAll(/:\w+\+?|\*/g, ANY_VALUE);

/** The middleware and routes that match a path, including those of nested routers, but no error handlers. */
export function layersFor(layers: readonly Layer[], path: string): readonly Layer[] {
  return layers.flatMap((layer) => {
    const rest = layer.handle.length > 3 ? undefined : restOf(layer, path);
    if (rest === undefined) return [];
    const { stack } = layer.handle;
    return stack === undefined ? [layer] : layersFor(stack, rest || '/');
  });
}

/** What a layer leaves of a path; `undefined` if it does not match. */
function restOf(layer: Layer, path: string): string | undefined {
  try {
    const match = layer.match(path);
    return match === false ? undefined : path.slice((match === true ? layer : match).path?.length);
  } catch {
    // A parameter has invalid percent-encoding.
    return undefined;
  }
}

/** Whether one of the layers is meant for requests like this one, and not only for all that nothing else answers. */
export function isMeantFor(
  layers: readonly Layer[],
  methods: readonly string[],
  path: string,
  control = NOWHERE,
): boolean {
  return layers.some((layer) => {
    const [rest, controlRest] = [restOf(layer, path), restOf(layer, control)];
    if (rest === undefined) return false;
    const { route, handle } = layer;
    if (route === undefined && handle.stack !== undefined)
      return isMeantFor(handle.stack, methods, rest || '/', controlRest);
    if (controlRest !== undefined) return false;
    // Middleware on a shorter prefix is there for other routes.
    if (route === undefined) return rest === '' || rest === `/${ANY_VALUE}`;
    return ['_all', ...methods].some((method) => route.methods[method.toLowerCase()] === true);
  });
}
