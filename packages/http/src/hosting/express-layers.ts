/** What the router of Express keeps for each `use` and each route. */
export interface Layer {
  /** The part of the path that the last call of `match` has matched. */
  readonly path?: string | undefined;
  readonly route?: { readonly methods: Readonly<Record<string, boolean>> } | undefined;
  readonly handle: { readonly stack?: readonly Layer[] };
  match(path: string): boolean;
}

/** Stands for a parameter in the path of a request. */
export const ANY_VALUE = 'x';
/** No route has this path, so a layer that matches it takes whatever is left. */
const NOWHERE = '/v1/steppe/nowhere';

/** Whether one of the layers is meant for requests like this one, and not only for all that nothing else answers. */
export function isMeantFor(
  layers: readonly Layer[],
  methods: readonly string[],
  path: string,
  control = NOWHERE,
): boolean {
  return layers.some((layer) => {
    const takesAll = layer.match(control);
    const controlRest = takesAll ? control.slice(layer.path?.length) : NOWHERE;
    if (!layer.match(path)) return false;
    const rest = path.slice(layer.path?.length);
    const { route, handle } = layer;
    if (route === undefined && handle.stack !== undefined)
      return isMeantFor(handle.stack, methods, rest || '/', controlRest);
    if (takesAll) return false;
    // Middleware on a shorter prefix is there for other routes.
    if (route === undefined) return rest === '' || rest === `/${ANY_VALUE}`;
    return ['_all', ...methods].some((method) => route.methods[method.toLowerCase()] === true);
  });
}
