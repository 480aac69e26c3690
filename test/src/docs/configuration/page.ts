import { DEV_LAYER } from '../../../../packages/config/src/load/dev-mode.js';
import { fieldName } from '../../../../packages/config/src/schema/field.js';
import { AGENT_SECTIONS } from './agent-sections.js';
import { code, defaultCell, typeCell } from './cells.js';
import { CLIENT_SECTIONS } from './client-sections.js';
import { DRIVER_SECTIONS } from './driver-sections.js';
import { ENVIRONMENT } from './environment.js';
import { SCHEMA_KEYS, type SchemaKey } from './schema-keys.js';
import type { Section } from './section.js';
import { SERVER_SECTIONS } from './server-sections.js';

const SECTIONS: readonly Section[] = [...AGENT_SECTIONS, ...SERVER_SECTIONS, ...CLIENT_SECTIONS, ...DRIVER_SECTIONS];

interface DescribedKey {
  readonly name: string;
  readonly path: string;
  readonly effect: string;
  readonly unset: string | undefined;
}

const keysOf = ({ block, keys }: Section): readonly DescribedKey[] =>
  Object.entries(keys).map(([name, description]) => {
    const [effect, unset] = typeof description === 'string' ? [description] : description;
    return { name, path: block === '' ? name : `${block}.${name}`, effect, unset };
  });

export const DESCRIBED_KEYS: readonly DescribedKey[] = SECTIONS.flatMap(keysOf);

function schemaKey(path: string): SchemaKey {
  const key = SCHEMA_KEYS.get(path);
  if (key === undefined) throw new Error(`${path} is described, but is no key with an effect`);
  return key;
}

const isReloaded = ({ path }: DescribedKey): boolean => schemaKey(path).field.reload === true;

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [`| ${head.join(' | ')} |`, `|${'---|'.repeat(head.length)}`, ...rows.map((row) => `| ${row.join(' | ')} |`)].join(
    '\n',
  );

const titleOf = ({ block, title = code(block) }: Section): string => title;

const linkTo = (title: string): string =>
  `[${title}](#${title
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-')})`;

function sectionText(section: Section): string {
  const keys = keysOf(section);
  const ifReloads = (cell: string): readonly string[] => (keys.some(isReloaded) ? [cell] : []);
  const rows = keys.map((key) => [
    code(key.name),
    typeCell(schemaKey(key.path).field),
    key.unset ?? defaultCell(schemaKey(key.path)),
    ...ifReloads(isReloaded(key) ? 'yes' : ''),
    key.effect,
  ]);
  const head = ['Key', 'Type', 'Default', ...ifReloads('Reload'), 'Effect'];
  return [`## ${titleOf(section)}`, section.opening, table(head, rows)].join('\n\n');
}

/** The defaults that `-dev` changes. */
const devRows = (): readonly (readonly string[])[] =>
  DESCRIBED_KEYS.flatMap(({ path }) => {
    const key = schemaKey(path);
    const option = /^client\.options\.(.*)/.exec(path)?.[1];
    const names = option === undefined ? namesInCode(path, key) : ['client', 'options', option];
    const value = names.reduce<unknown>((layer, name) => Reflect.get(Object(layer) as object, name), DEV_LAYER);
    return value === undefined ? [] : [[code(path), defaultCell({ ...key, fallback: value })]];
  });

const namesInCode = (path: string, { field }: SchemaKey): readonly string[] => fieldName(path, field).split('.');

const contents = (label: string, sections: readonly Section[]): string =>
  `- **${label}:** ${sections.map(titleOf).map(linkTo).join(', ')}`;

/** The text of `docs/reference/configuration.md`. */
export const configurationPage = (): string => `# Configuration keys

<!-- Generated from the agent's schema and test/src/docs/configuration. Its test rewrites this page with UPDATE_DOCS=1. -->

Every key of an agent's configuration that has an effect. [Configuring agents](../operating/configuration.md) explains how files are
read, merged and reloaded. Nomad's other keys are accepted with a warning, and are listed in
[Missing features](missing.md#agent-configuration).

${contents('All agents', AGENT_SECTIONS)}
${contents('Servers', SERVER_SECTIONS)}
${contents('Clients', CLIENT_SECTIONS)}
${contents('Task drivers', DRIVER_SECTIONS)}
- ${linkTo('Development mode')}, ${linkTo('Environment variables')}

A dot stands for a nested block: \`ports.http\` is written \`ports { http = 4646 }\`. A change takes effect after a restart, unless its
table has a *Reload* column that says *yes*.

${table(
  ['Type', 'Value'],
  [
    ['duration', 'a string such as `"250ms"`, `"30s"` or `"1h30m"`'],
    ['size', 'a string such as `"100MB"` or `"2GiB"`'],
    ['list', 'a list of strings; a later file replaces it, or adds to it if the type says *appended*'],
    ['map', 'a block of strings with keys of your choice'],
    ['secret', 'a string that the API and error messages never show'],
  ],
)}

${SECTIONS.map(sectionText).join('\n\n')}

## Development mode

\`steppe agent -dev\` persists nothing and changes these defaults. Files and flags still apply.

${table(['Key', 'Default'], devRows())}

## Environment variables

Agents read these variables. Those of the other commands are in [Commands](commands.md#connection-flags).

${table(
  ['Variable', 'Effect'],
  ENVIRONMENT.map(([names, effect]) => [names.split(' ').map(code).join(', '), effect]),
)}
`;
