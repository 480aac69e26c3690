import type { AnyHttpRoute } from '../routing/route.js';
import { permissionsOf } from '../access/route-permissions.js';
import { Components, type PlainSchema } from './components.js';
import { ANYTHING, FLAG, INTEGER, TEXT, type Shape } from './json-schema.js';
import { queryOf } from './parameters.js';
import { isOtherContent, type OtherContent, type RouteDescription } from './route-description.js';

type Operation = Readonly<Record<string, unknown>>;

/** The API as an OpenAPI 3.1 document. */
export interface ApiDocument {
  readonly openapi: '3.1.0';
  readonly info: Readonly<Record<string, unknown>>;
  readonly servers: readonly { readonly url: string; readonly description: string }[];
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  readonly security: readonly Readonly<Record<string, readonly string[]>>[];
}

const TOKEN_SCHEMES = {
  token: { type: 'apiKey', in: 'header', name: 'X-Nomad-Token' },
  bearer: { type: 'http', scheme: 'bearer' },
};
const ERROR = { $ref: '#/components/responses/Error' };
const READ_HEADERS = {
  'X-Nomad-Index': { description: 'Index of the data, for a query that waits for newer data.', schema: INTEGER },
  'X-Nomad-KnownLeader': { description: 'Whether the region has a leader.', schema: FLAG },
  'X-Nomad-LastContact': {
    description: 'Milliseconds since the answering server last heard from the leader.',
    schema: INTEGER,
  },
};
const PAGE_HEADERS = {
  'X-Nomad-NextToken': { description: 'Where the next page starts; absent on the last one.', schema: TEXT },
};

/**
 * Builds the OpenAPI document of routes.
 * @throws an `Error` if two different schemas have the same name
 */
export function buildApiDocument(
  routes: readonly AnyHttpRoute[],
  versions: { readonly steppeVersion: string; readonly apiVersion: string },
): ApiDocument {
  const components = new Components();
  const paths: Record<string, Record<string, Operation>> = {};
  for (const route of withoutShadowed(routes.filter(({ describes }) => describes?.isRefused !== true))) {
    const about = route.describes ?? { reply: ANYTHING };
    const path = templateOf(route.path);
    paths[path] ??= {};
    for (const method of methodsOf(route, about)) {
      paths[path][method.toLowerCase()] = operationOf(route, { method, path, about }, components);
    }
  }
  return {
    openapi: '3.1.0',
    info: {
      title: 'Steppe',
      version: versions.steppeVersion,
      description: `HTTP API of Steppe agents. Clients of Nomad ${versions.apiVersion} can use it, too.`,
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    // Relative to this document, so that it stays valid when the API is mounted under a path prefix.
    servers: [{ url: '..', description: 'This agent' }],
    security: [{}, ...Object.keys(TOKEN_SCHEMES).map((name) => ({ [name]: [] }))],
    paths: Object.fromEntries(Object.entries(paths).toSorted(([a], [b]) => (a < b ? -1 : 1))),
    components: {
      securitySchemes: TOKEN_SCHEMES,
      responses: { Error: { description: 'The reason, as text.', content: { 'text/plain': { schema: TEXT } } } },
      schemas: Object.fromEntries(Object.entries(components.schemas).toSorted(([a], [b]) => (a < b ? -1 : 1))),
    },
  };
}

/** `/v1/job/{id}/plan` for `/v1/job/:id+/plan`. The rest of a subtree is called `rest`. */
const templateOf = (path: string): string => path.replace(/:(\w+)\+?/g, '{$1}').replace(/\*$/, '{rest}');

/** OpenAPI cannot tell a subtree from a variable segment at the same place, so only the segment is described. */
function withoutShadowed(routes: readonly AnyHttpRoute[]): readonly AnyHttpRoute[] {
  const patternOf = (path: string): string => templateOf(path).replace(/\{\w+\}/g, '{}');
  const known = new Set(routes.filter(({ path }) => !path.endsWith('*')).map(({ path }) => patternOf(path)));
  return routes.filter(({ path }) => !path.endsWith('*') || !known.has(patternOf(path)));
}

const methodsOf = ({ methods }: AnyHttpRoute, about: RouteDescription): readonly string[] =>
  methods === 'any' ? (about.methods ?? ['GET']) : methods;

interface OperationSite {
  readonly method: string;
  readonly path: string;
  readonly about: RouteDescription;
}

function operationOf(route: AnyHttpRoute, { method, path, about }: OperationSite, components: Components): Operation {
  const permissions = permissionsOf(route);
  const inPath = [...path.matchAll(/\{(\w+)\}/g)].map(([, name = '']) => ({
    name,
    in: 'path',
    required: true,
    schema: components.plain(about.path?.[name === 'rest' ? '*' : name] ?? { type: 'string', minLength: 1 }),
  }));
  const inQuery = Object.entries(queryOf(route, method, about)).map(
    ([name, { description, isRequired, ...schema }]) => ({
      name,
      in: 'query',
      ...(description === undefined ? {} : { description }),
      ...(isRequired === true ? { required: true } : {}),
      schema: components.plain(schema),
    }),
  );
  const parameters = [...inPath, ...inQuery];
  return {
    operationId: operationId(method, path),
    summary: route.summary,
    ...(permissions === undefined ? {} : { description: `Required permission: ${permissions}.` }),
    tags: [tagOf(path)],
    ...(parameters.length === 0 ? {} : { parameters }),
    ...(about.body === undefined || method === 'GET'
      ? {}
      : { requestBody: { required: about.bodyIsOptional !== true, content: contentOf(about.body, components) } }),
    ...(route.webSocket === true && about.body !== undefined
      ? { 'x-web-socket-input': components.plain(about.body as Shape) }
      : {}),
    responses: {
      [route.webSocket === true ? 101 : (about.status ?? 200)]: replyOf(about, components),
      ...Object.fromEntries(
        Object.entries(about.otherReplies ?? {}).map(([status, { description, reply }]) => [
          status,
          { description, content: contentOf(reply, components) },
        ]),
      ),
      default: ERROR,
    },
  };
}

function replyOf({ reply, blocks, isPaged }: RouteDescription, components: Components): Operation {
  const headers = { ...(blocks === true ? READ_HEADERS : {}), ...(isPaged === true ? PAGE_HEADERS : {}) };
  return {
    description: 'Success',
    ...(Object.keys(headers).length === 0 ? {} : { headers }),
    ...(reply === undefined ? {} : { content: contentOf(reply, components) }),
  };
}

function contentOf(
  content: Shape | OtherContent | readonly OtherContent[],
  components: Components,
): Readonly<Record<string, Readonly<Record<string, PlainSchema>>>> {
  if (Array.isArray(content)) {
    return Object.assign({}, ...(content as OtherContent[]).map((each) => contentOf(each, components))) as never;
  }
  const { media, schema, isStream } = isOtherContent(content)
    ? content
    : { media: 'application/json', schema: content as Shape, isStream: false };
  const described = schema === undefined ? {} : components.plain(schema);
  // OpenAPI 3.1 cannot describe a stream of values.
  return { [media]: isStream === true ? { 'x-stream-of': described } : { schema: described } };
}

/** The part of the API that a path belongs to. */
const tagOf = (path: string): string => /^\/(?:v1\/)?([\w.-]+)/.exec(path)?.[1] ?? 'other';

/** `getJobByIdAllocations` for `GET /v1/job/{id}/allocations`. */
function operationId(method: string, path: string): string {
  const words = path
    .replace(/^\/v1/, '')
    .replace(/\{(\w+)\}/g, 'by-$1')
    .split(/[^A-Za-z0-9]+/)
    .filter((word) => word !== '');
  // Some paths differ only in a trailing slash.
  const end = path.endsWith('/') ? 'Unnamed' : '';
  return method.toLowerCase() + words.map((word) => `${word.slice(0, 1).toUpperCase()}${word.slice(1)}`).join('') + end;
}
