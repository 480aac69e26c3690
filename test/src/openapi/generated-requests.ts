import fc, { type Arbitrary } from 'fast-check';

/** A schema of the document, with what matters for creating values. */
export interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly format?: string;
  readonly pattern?: string;
  readonly contentEncoding?: string;
  readonly minLength?: number;
  readonly minimum?: number;
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
}

interface Parameter {
  readonly name: string;
  readonly in: 'path' | 'query';
  readonly required?: boolean;
  readonly schema: Schema;
}

interface Operation {
  readonly parameters?: readonly (Parameter | { readonly $ref: string })[];
  readonly requestBody?: {
    readonly required: boolean;
    readonly content: Readonly<Record<string, { readonly schema?: Schema }>>;
  };
  readonly responses: Readonly<Record<string, { readonly content?: Readonly<Record<string, object>> }>>;
}

interface ResolvedOperation extends Operation {
  readonly method: string;
  readonly path: string;
  readonly parameters: readonly Parameter[];
}

/** The parts of an OpenAPI document that say what requests look like. */
export interface RequestDocument {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: {
    readonly schemas: Readonly<Record<string, Schema>>;
    readonly parameters?: Readonly<Record<string, Parameter>>;
  };
}

export interface GeneratedRequest {
  readonly method: string;
  readonly path: string;
  readonly query: string;
  readonly body: string | undefined;
}

/** Values that keep requests short, and the agent from contacting other machines. */
export const CHOSEN: Readonly<Record<string, unknown>> = {
  address: '127.98.7.15:1',
  region: 'global',
  seconds: 1,
  wait: '1ms',
};
/** Objects inside objects become rare, so that values end. */
const MAX_DEPTH = 6;

/** The operations of a document, with the parameters that they refer to. */
export function operationsOf({ paths, components }: RequestDocument): readonly ResolvedOperation[] {
  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({
      ...operation,
      method: method.toUpperCase(),
      path,
      parameters: (operation.parameters ?? []).map((each) =>
        '$ref' in each ? (components.parameters?.[each.$ref.replace(/.*\//, '')] as Parameter) : each,
      ),
    })),
  );
}

/** Requests that a document allows, and similar ones with wrong values. Knows nothing else about the API. */
export function requestsOf(document: RequestDocument): Arbitrary<GeneratedRequest> {
  const { schemas } = document.components;
  return fc.oneof(
    ...operationsOf(document)
      .filter((each) => !isEndless(each))
      .map(requestOf),
  );

  function requestOf({ method, path, parameters, ...operation }: ResolvedOperation): Arbitrary<GeneratedRequest> {
    const [[media, content] = []] = Object.entries(operation.requestBody?.content ?? {});
    const body =
      media === undefined
        ? fc.constant(undefined)
        : media === 'application/json'
          ? fc.oneof(
              { weight: 9, arbitrary: valueOf(content?.schema ?? {}, 0).map((value) => JSON.stringify(value)) },
              { weight: 1, arbitrary: fc.json() },
            )
          : fc.string();
    return fc
      .record({
        inPath: valuesOf(parameters.filter((each) => each.in === 'path')),
        inQuery: valuesOf(parameters.filter((each) => each.in === 'query')),
        body,
      })
      .map(({ inPath, inQuery, ...rest }) => ({
        ...rest,
        method,
        path: path.replace(/\{(\w+)\}/g, (_, name: string) => encodeURIComponent((inPath[name] as string) || 'x')),
        query: new URLSearchParams(
          Object.entries(inQuery).map(([name, value]) => [name, String(value)] as [string, string]),
        ).toString(),
      }));
  }

  function valuesOf(parameters: readonly Parameter[]): Arbitrary<Readonly<Record<string, unknown>>> {
    return fc.record(
      Object.fromEntries(
        parameters.map(({ name, schema }) => [
          name,
          Object.hasOwn(CHOSEN, name)
            ? fc.constant(CHOSEN[name])
            : fc.oneof({ weight: 9, arbitrary: valueOf(schema, 0) }, { weight: 1, arbitrary: fc.string() }),
        ]),
      ),
      // A query that waits for data needs a limit.
      {
        requiredKeys: parameters
          .filter((each) => each.required === true || each.name in CHOSEN)
          .map(({ name }) => name),
      },
    );
  }

  function valueOf(schema: Schema, depth: number): Arbitrary<unknown> {
    const { $ref, anyOf, type, enum: values, const: only, required = [], properties, items } = schema;
    if ($ref !== undefined)
      return fc.constant(null).chain(() => valueOf(schemas[$ref.replace(/.*\//, '')] ?? {}, depth));
    if (anyOf !== undefined) return fc.oneof(...anyOf.map((each) => valueOf(each, depth)));
    if (values !== undefined) return fc.constantFrom(...values);
    if (only !== undefined) return fc.constant(only);
    const types = typeof type === 'string' ? [type] : (type ?? ['any']);
    return fc.oneof(...types.map((each) => ofType(each)));

    function ofType(name: string): Arbitrary<unknown> {
      switch (name) {
        case 'null':
          return fc.constant(null);
        case 'boolean':
          return fc.boolean();
        case 'integer':
          return fc.oneof(fc.nat(3), fc.integer({ min: schema.minimum ?? -(2 ** 31) }));
        case 'number':
          return fc.double({ noNaN: true, noDefaultInfinity: true });
        case 'string':
          return arbitraryString(schema);
        case 'array':
          return depth > MAX_DEPTH ? fc.constant([]) : fc.array(valueOf(items ?? {}, depth + 1), { maxLength: 2 });
        case 'object':
          return depth > MAX_DEPTH ? fc.constant({}) : objectOf();
        default:
          return fc.jsonValue({ maxDepth: 2 });
      }
    }

    function objectOf(): Arbitrary<unknown> {
      const { additionalProperties = true } = schema;
      if (properties === undefined) {
        const inner = typeof additionalProperties === 'boolean' ? {} : additionalProperties;
        return fc.dictionary(fc.string({ minLength: 1 }), valueOf(inner, depth + 1), { maxKeys: 2 });
      }
      const optional = Object.keys(properties).filter((key) => !required.includes(key));
      // Only some of the optional fields at a time, because large objects would all be refused for the same reason.
      return fc
        .subarray(optional, { maxLength: Math.min(4, optional.length) })
        .chain((some) =>
          fc.record(
            Object.fromEntries([...required, ...some].map((key) => [key, valueOf(properties[key] ?? {}, depth + 1)])),
          ),
        );
    }
  }
}

function arbitraryString({ format, pattern, contentEncoding, minLength = 0 }: Schema): Arbitrary<string> {
  if (format === 'date-time') return fc.date({ noInvalidDate: true }).map((date) => date.toISOString());
  if (contentEncoding === 'base64') return fc.base64String();
  if (pattern !== undefined) return fc.stringMatching(new RegExp(pattern));
  const usual = fc.constantFrom('default', 'a', 'x1', 'global', '0b7c4c3e-51a8-4a5c-8d0e-3f6f8d4b2a71');
  return fc.oneof(usual, fc.string({ minLength }), fc.string({ minLength, unit: 'grapheme' }));
}

/** Whether the reply never ends, or is a connection for messages. */
export const isEndless = ({ responses }: Operation): boolean =>
  responses['101'] !== undefined ||
  Object.values(responses).some(({ content = {} }) => Object.values(content).some((media) => 'x-stream-of' in media));
