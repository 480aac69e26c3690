type SimpleValue = string | number | bigint | boolean | undefined;
/** A parameter of a request. `undefined` omits it. */
type ParameterValue =
  | SimpleValue
  | readonly (string | number)[]
  /** Several parameters whose names are not known in advance. */
  | Readonly<Record<string, string>>;

/** Parameters by name: those in braces in the path, and those of the query. */
export type RequestParameters = Readonly<Record<string, ParameterValue>>;

/**
 * Fills a path such as `/v1/job/{id}/plan` and adds the other parameters as its query.
 * @throws an `Error` naming a part of the path without a valid value
 */
export function requestPath(template: string, parameters: RequestParameters): string {
  const inPath = new Set<string>();
  const path = template.replace(/\{(\w+)\}/g, (_, name: string) => {
    inPath.add(name);
    const value = parameters[name] as SimpleValue;
    if (value === undefined || value === '') throw new Error(`${template} needs a value for ${name}`);
    // URLs cannot contain dot segments, even encoded: the request would go to another path.
    if (value === '.' || value === '..') throw new Error(`${name} cannot be '${value}' in ${template}`);
    const segments = String(value).split('/');
    // Some reverse proxies reject `%2F`, so a parameter that is a path itself keeps its slashes, unless URLs would normalize it.
    const keepsSlashes = name === 'path' && !segments.some((segment) => /^\.{0,2}$/.test(segment));
    return segments.map(encodeURIComponent).join(keepsSlashes ? '/' : '%2F');
  });
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) {
    if (value === undefined || inPath.has(name)) continue;
    if (typeof value === 'object' && !Array.isArray(value)) {
      for (const [key, text] of Object.entries(value as Readonly<Record<string, string>>)) query.append(key, text);
      continue;
    }
    for (const item of Array.isArray(value) ? (value as readonly (string | number)[]) : [value]) {
      query.append(name, String(item));
    }
  }
  return query.size === 0 ? path : `${path}${path.includes('?') ? '&' : '?'}${query.toString()}`;
}
