// The agent's OpenAPI document as Markdown: a page for each group of routes, and one for the schemas.
import { slug } from 'github-slugger';

interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly required?: readonly string[];
}

type Content = Readonly<Record<string, { readonly schema?: Schema; readonly 'x-stream-of'?: Schema }>>;

interface Operation {
  readonly summary: string;
  readonly description?: string;
  readonly tags: readonly [string];
  readonly parameters?: readonly { name: string; in: string; required?: true; description?: string; schema: Schema }[];
  readonly requestBody?: { readonly content: Content };
  readonly responses: Readonly<Record<string, { description?: string; headers?: object; content?: Content }>>;
}

export interface ApiDocument {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

export const ROUTES = 'docs/reference/routes/README.md';

/** @returns the pages by their paths, beginning with the list of all routes */
export function describeRoutes({ paths, components }: ApiDocument): ReadonlyMap<string, string> {
  const groups = new Map<string, string[]>();
  const rows: string[][] = [];
  for (const [path, methods] of Object.entries(paths)) {
    // PUT and POST are mostly the same operation.
    const alike = new Map<string, { names: string[]; operation: Operation }>();
    for (const [method, operation] of Object.entries(methods)) {
      const text = describeOperation(operation);
      alike.set(text, { names: [...(alike.get(text)?.names ?? []), method.toUpperCase()], operation });
    }
    for (const [text, { names, operation }] of alike) {
      const title = `${names.join(', ')} ${path}`;
      const group = operation.tags[0].replace(/^\./, '');
      groups.set(group, [...(groups.get(group) ?? []), `## \`${title}\`\n\n${text}`]);
      rows.push([`[\`${title}\`](${group}.md#${slug(title)})`, operation.summary]);
    }
  }
  const schemas = Object.entries(components.schemas).flatMap(([name, schema]) => [
    `## ${name}`,
    schema.description ?? '',
    fieldTable(schema) || typeOf(schema),
  ]);
  const page = (name: string, ...parts: readonly string[]): [string, string] => [
    ROUTES.replace('README', name),
    parts.join('\n\n'),
  ];
  const conventions = '[HTTP API](../http-api.md) describes tokens, errors and the other conventions of all routes.';
  const origin = 'These pages show the OpenAPI document that every agent serves as `/v1/openapi.json`.';
  return new Map([
    page('README', '# All routes', `${origin} ${conventions}`, table(['Route', 'Purpose'], rows)),
    ...Array.from(groups, ([group, sections]) => page(group, `# Routes: ${group}`, conventions, ...sections)),
    page('schemas', '# Schemas', 'The objects in the requests and responses of [the routes](README.md).', ...schemas),
  ]);
}

function describeOperation({ summary, description, parameters = [], requestBody, responses }: Operation): string {
  const rows = parameters.map((each) => [
    `\`${each.name}\``,
    each.in,
    typeOf(each.schema),
    describeField(each.description ?? each.schema.description, each.required),
  ]);
  return [
    `${summary.replace(/\.$/, '')}. ${description?.replace('Required permission', '\n\n[Required permission](../permissions.md#notation)') ?? ''}`,
    table(['Parameter', 'In', 'Type', 'Description'], rows),
    ...describeContent('Request', requestBody?.content),
    ...Object.entries(responses)
      .filter(([status]) => status !== 'default')
      .flatMap(([status, { description: meaning = '', headers = {}, content }]) => [
        ...(content === undefined ? [`**Response ${status}** has no body.`] : []),
        ...describeContent(`Response ${status}`, content),
        meaning === 'Success' ? '' : meaning,
        Object.keys(headers).length === 0 ? '' : `Headers: \`${Object.keys(headers).join('`, `')}\`.`,
      ]),
  ].join('\n\n');
}

const describeContent = (label: string, content: Content = {}): readonly string[] =>
  Object.entries(content).flatMap(([media, { schema, 'x-stream-of': streamed }]) => [
    `**${label}** (\`${media}\`): ${streamed === undefined ? '' : 'stream of '}${typeOf(streamed ?? schema ?? {})}`,
    fieldTable(streamed ?? schema ?? {}),
  ]);

const fieldTable = (schema: Schema): string => table(['Field', 'Type', 'Description'], fieldRows(schema, ''));

/** The fields of objects that have no name of their own follow their parent, as `Parent.Field`. */
function fieldRows(schema: Schema, prefix: string): readonly (readonly string[])[] {
  const { properties = {}, required = [], items, additionalProperties: values } = schema;
  return [
    ...Object.entries(properties).flatMap(([name, field]) => [
      [`\`${prefix}${name}\``, typeOf(field), describeField(field.description, required.includes(name))],
      ...fieldRows(field, `${prefix}${name}.`),
    ]),
    ...[items, values, ...(schema.anyOf ?? schema.oneOf ?? schema.allOf ?? [])].flatMap((inner) =>
      typeof inner === 'object' ? fieldRows(inner, prefix) : [],
    ),
  ];
}

const describeField = (description = '', isRequired = false): string => description + (isRequired ? ' Required.' : '');

function typeOf(schema: Schema): string {
  const { $ref, type = 'any', items, additionalProperties: values, allOf } = schema;
  const name = $ref?.split('/').at(-1);
  if (name !== undefined) return `[${name}](schemas.md#${slug(name)})`;
  const choices = schema.const === undefined ? schema.enum : [schema.const];
  if (choices !== undefined) return choices.map((each) => `\`${JSON.stringify(each)}\``).join(', ');
  const parts = schema.anyOf ?? schema.oneOf ?? allOf;
  if (parts !== undefined) return [...new Set(parts.map(typeOf))].join(allOf === undefined ? ' or ' : ' and ');
  const named = (each: string): string => {
    if (each === 'array' && items !== undefined) return `array of ${typeOf(items)}`;
    return each === 'object' && typeof values === 'object' ? `map of ${typeOf(values)}` : each;
  };
  return [type].flat().map(named).join(' or ');
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|').replaceAll('\n', ' ')).join(' | ')} |`;
  return rows.length === 0 ? '' : [head, head.map(() => '---'), ...rows].map(line).join('\n');
}
