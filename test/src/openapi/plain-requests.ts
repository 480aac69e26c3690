import {
  CHOSEN,
  isEndless,
  operationsOf,
  type GeneratedRequest,
  type RequestDocument,
  type Schema,
} from './generated-requests.js';

/** Text parameters that most operations share, and that would fail a request before its handler has seen it. */
const COMMON = new Set(['namespace', 'filter', 'index', 'next_token']);

/** Two requests for each operation that reach its first errors: one is empty, and one names things that do not exist. */
export function plainRequestsOf(document: RequestDocument): readonly GeneratedRequest[] {
  const operations = operationsOf(document).filter((each) => !isEndless(each));
  return operations.flatMap(({ method, path, parameters, requestBody }) =>
    [false, true].map((isFilled) => {
      const given = parameters.filter(
        ({ name, in: place, required = false, schema }) =>
          place === 'query' &&
          (required || name in CHOSEN || (isFilled && schema.type === 'string' && !COMMON.has(name))),
      );
      const query = given.map(({ name, schema }): [string, string] => [name, String(CHOSEN[name] ?? fill(schema, 1))]);
      const body = fill(requestBody?.content['application/json']?.schema ?? {}, isFilled ? 1 : 0);
      return {
        method,
        path: path.replaceAll(/\{\w+\}/g, 'x'),
        query: new URLSearchParams(query).toString(),
        body: requestBody === undefined ? undefined : JSON.stringify(body ?? {}),
      };
    }),
  );

  /** @param depth - how many levels of objects get their members */
  function fill({ $ref, anyOf, type, enum: values, items = {}, properties = {} }: Schema, depth: number): unknown {
    if ($ref !== undefined) return fill(document.components.schemas[$ref.replace(/.*\//, '')] ?? {}, depth);
    if (anyOf !== undefined) return fill(anyOf[0] ?? {}, depth);
    if (values !== undefined) return values[0];
    const members = Object.entries(depth > 0 ? properties : {});
    switch (typeof type === 'string' ? type : type?.[0]) {
      case 'string':
        return 'x';
      case 'integer':
        return 1;
      case 'array':
        return [fill(items, depth)];
      case 'object':
        return Object.fromEntries(members.map(([name, member]) => [name, fill(member, depth - 1)]));
      default:
        return undefined;
    }
  }
}
