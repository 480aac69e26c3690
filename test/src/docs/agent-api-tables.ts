import type { AnyHttpRoute } from '@steppe/agent';
import { permissionsOf } from '@steppe/http/internal';
import { answeredBy, methodsOf } from './permissions.js';

/** The parts of a schema that the tables show. */
interface Field {
  readonly type?: unknown;
  readonly enum?: readonly unknown[];
  readonly items?: Field;
  readonly description?: string;
  readonly isRequired?: boolean;
  readonly properties?: Readonly<Record<string, Field>>;
  readonly required?: readonly string[];
}

/** Parameters that select an agent. The page explains them once. */
const TARGETS: ReadonlySet<string> = new Set(['node_id', 'server_id', 'client_id', 'region']);

const GENERATED = /(?<=<!-- generated: (\S+) -->\n)[^]*?(?=<!-- end -->)/g;

/** The paths for which docs/reference/agent-api.md has a generated section. */
export const documentedPaths = (page: string): readonly string[] =>
  Array.from(page.matchAll(GENERATED), ([, path = '']) => path);

/** Fills these sections. */
export const withEndpointTables = (page: string, routes: readonly AnyHttpRoute[]): string =>
  page.replaceAll(GENERATED, (_, path) => endpointTables(routes.filter((each) => each.path === path)));

/** The tables of one path: its methods, then their parameters. */
function endpointTables(routes: readonly AnyHttpRoute[]): string {
  const requests = routes.map((route) => [
    methodsOf(route),
    `\`${route.path}\``,
    permissionsOf(route) ?? '–',
    answererOf(route),
  ]);
  const fields = routes.flatMap((route) => fieldRows(route, routes.length > 1 ? ` of ${route.methods[0]}` : ''));
  return [
    table(['Method', 'Path', 'Permission', 'Answered by'], requests),
    ...(fields.length === 0 ? [] : [table(['Parameter', 'In', 'Type', 'Description'], fields)]),
  ].join('\n');
}

function answererOf(route: AnyHttpRoute): string {
  const { answeredBy: rule } = route;
  if (rule?.kind !== 'agent') return answeredBy(route);
  const fallback = rule.unnamed === 'server' ? ', or else a server' : '';
  const role = route.role === undefined ? '' : `, which must be a ${route.role.needs}`;
  return `the [named agent](#reaching-another-agent)${fallback}${role}`;
}

function fieldRows({ describes = {} }: AnyHttpRoute, suffix: string): readonly (readonly string[])[] {
  const query = (describes.query ?? {}) as Readonly<Record<string, Field>>;
  const path = (describes.path ?? {}) as Readonly<Record<string, Field>>;
  const { properties = {}, required = [] } = (describes.body ?? {}) as Field;
  const row = (name: string, place: string, field: Field, isRequired = field.isRequired): readonly string[] => [
    // An object in the query stands for parameters with a common prefix, which its description names.
    `\`${field.type === 'object' ? (/`(.+)`/.exec(field.description ?? '')?.[1] ?? name) : name}\``,
    place + suffix,
    typeOf(field, place === 'query'),
    `${field.description ?? ''}${isRequired === true ? ' Required.' : ''}`.trim(),
  ];
  return [
    ...Object.entries(path).map(([name, field]) => row(name, 'path', field, true)),
    ...Object.entries(query)
      .filter(([name]) => !TARGETS.has(name))
      .map(([name, field]) => row(name, 'query', field)),
    ...Object.entries(properties).map(([name, field]) => row(name, 'body', field, required.includes(name))),
  ];
}

function typeOf(field: Field, isInQuery: boolean): string {
  if (field.enum !== undefined) return field.enum.map((value) => `\`${String(value)}\``).join(', ');
  if (field.items === undefined) return field.type === 'object' ? 'string; repeatable' : String(field.type);
  const item = typeOf(field.items, isInQuery);
  return isInQuery ? `${item}; repeatable` : `array of ${item}`;
}

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [line(head), `|${'---|'.repeat(head.length)}\n`, ...rows.map(line)].join('');

const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |\n`;
