interface Media {
  readonly schema?: Schema;
}

interface Operation {
  readonly responses: Readonly<Record<string, { readonly content?: Readonly<Record<string, Media>> }>>;
}

/** The parts of JSON Schema that the description of the API uses. */
interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
}

type Schemas = Readonly<Record<string, Schema>>;

/** The part of an OpenAPI document that describes responses. */
export interface DescribedApi {
  readonly info?: { readonly version: string };
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Schemas };
}

/** A response that has been read. */
export interface ReadResponse {
  readonly method: string;
  /** Path of the request, without its query. */
  readonly path: string;
  readonly status: number;
  /** Media type, without its parameters. */
  readonly type: string;
  readonly text: string;
}

/** Compares responses with the description of the API. */
export class DescribedResponses {
  readonly #api: DescribedApi;
  readonly #templates: readonly { readonly template: string; readonly pattern: RegExp }[];

  constructor(api: DescribedApi) {
    this.#api = api;
    this.#templates = Object.keys(api.paths)
      .toSorted((a, b) => specificity(b) - specificity(a))
      .map((template) => ({ template, pattern: patternOf(template) }));
  }

  /** Whether the document has the route of a response, and describes the response. */
  accepts(response: ReadResponse): boolean {
    return this.#findOperation(response.method, response.path) !== undefined && this.problem(response) === undefined;
  }

  /** What a response lacks or has too much; `undefined` if the document describes it. */
  problem({ method, path, status, type, text }: ReadResponse): string | undefined {
    const operation = this.#findOperation(method, path);
    if (operation === undefined) return status === 200 && method !== 'HEAD' ? 'is not described' : undefined;
    const described = operation.responses[status];
    if (described === undefined) {
      return type === 'text/plain' || text === '' ? undefined : `has an error of the type ${type}`;
    }
    const { content } = described;
    if (content === undefined) return text === '' ? undefined : `has content of the type ${type}`;
    const media = content[type];
    if (media === undefined) return `has the type ${type || 'none'}, not ${Object.keys(content).join(' or ')}`;
    if (type !== 'application/json' || media.schema === undefined) return undefined;
    return mismatch(JSON.parse(text), media.schema, this.#api.components.schemas);
  }

  #findOperation(method: string, path: string): Operation | undefined {
    const template = this.#templates.find(({ pattern }) => pattern.test(path))?.template;
    return template === undefined ? undefined : this.#api.paths[template]?.[method.toLowerCase()];
  }
}

/** Length of the fixed text of a path, less for each variable part. */
const specificity = (template: string): number =>
  template.replace(/\{\w+\}/g, '').length - (template.match(/\{/g) ?? []).length / 100;

/** Ids of jobs, variables and files may contain slashes. */
const patternOf = (template: string): RegExp =>
  new RegExp(`^${template.replace(/[.]/g, '\\.').replace(/\{\w+\}/g, '.+')}$`);

/**
 * Compares a value with its description. Unlike JSON Schema, it reports properties that the description lacks. @returns the
 * first difference, or `undefined`
 */
function mismatch(value: unknown, schema: Schema, schemas: Schemas, path = ''): string | undefined {
  const { $ref, type, anyOf } = schema;
  const place = path === '' ? 'the value' : path;
  if ($ref !== undefined) return mismatch(value, schemas[$ref.replace(/.*\//, '')] as Schema, schemas, path);
  if (anyOf !== undefined) {
    const problems = anyOf.map((each) => mismatch(value, each, schemas, path));
    return problems.includes(undefined) ? undefined : problems.find((problem) => !problem?.endsWith('null'));
  }
  if (schema.enum?.includes(value) === false) return `${place} is ${JSON.stringify(value)}`;
  if (schema.const !== undefined && schema.const !== value) return `${place} is ${JSON.stringify(value)}`;
  const types = typeof type === 'string' ? [type] : (type ?? []);
  if (types.length > 0 && !types.some((each) => isOfType(value, each))) {
    return `${place} is ${JSON.stringify(value)?.slice(0, 60)}, not ${types.join(' or ')}`;
  }
  if (Array.isArray(value)) return firstOf(value, (item, index) => [item, schema.items, `${path}[${index}]`]);
  if (typeof value !== 'object' || value === null) return undefined;
  const { properties, required = [], additionalProperties = properties === undefined } = schema;
  const missing = required.find((name) => !Object.hasOwn(value, name));
  if (missing !== undefined) return `${place} has no ${missing}`;
  return firstOf(Object.entries(value), ([name, inner]) => {
    const known = properties?.[name] ?? additionalProperties;
    return [inner, known === true ? {} : known, `${path}.${name}`];
  });

  function firstOf<T>(
    items: readonly T[],
    of: (item: T, index: number) => readonly [value: unknown, schema: Schema | false | undefined, path: string],
  ): string | undefined {
    for (const [index, item] of items.entries()) {
      const [inner, known = {}, at] = of(item, index);
      const problem = known === false ? `${at} is not described` : mismatch(inner, known, schemas, at);
      if (problem !== undefined) return problem;
    }
    return undefined;
  }
}

function isOfType(value: unknown, type: string): boolean {
  switch (type) {
    case 'null':
      return value === null;
    case 'array':
      return Array.isArray(value);
    case 'object':
      return typeof value === 'object' && value !== null && !Array.isArray(value);
    case 'integer':
      return Number.isInteger(value);
    default:
      return typeof value === type;
  }
}
