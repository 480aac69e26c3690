import type { FlagSpec } from '@steppe/values';
import { COMMANDS, PARENT_SYNOPSES } from '../../../../packages/cli/src/commands.js';
import type { CommandEntry } from '../../../../packages/cli/src/shared/command-group.js';
import { CLIENT_FLAGS } from '../../../../packages/cli/src/shared/command.js';
import { CONNECTION_VARIABLES } from './connection-variables.js';

type Flag = readonly [name: string, spec: FlagSpec];

const CONNECTION_FLAGS: readonly Flag[] = Object.entries(CLIENT_FLAGS);

const code = (text: string): string => `\`${text}\``;

/** Help texts are plain text, except for their code spans. */
const escaped = (text: string): string =>
  text.replace(/`[^`]*`|[<*~]/g, (found) => (found.length === 1 ? `\\${found}` : found));

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => '---'), ...rows]
    .map((row) => `| ${row.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`)
    .join('\n');

/** As in the help text. */
const flagCell = ([name, { kind, value = kind === 'int' ? 'n' : 'value' }]: Flag): string =>
  code(kind === 'bool' ? `-${name}` : `-${name}=<${value}>`);

const hasNoEffect = ([, { usage }]: Flag): boolean => usage === 'no effect';

const isConnectionFlag = ([, spec]: Flag): boolean => CONNECTION_FLAGS.some(([, common]) => common === spec);

type LoadedCommand = CommandEntry & Pick<Awaited<ReturnType<CommandEntry['load']>>, 'flags' | 'takes' | 'help'>;

const flagRow = (flag: Flag): readonly string[] => [flagCell(flag), escaped(flag[1].usage)];

const isSameFlag = (a: Flag, b: Flag): boolean => a[1].usage === b[1].usage && flagCell(a) === flagCell(b);

const MIN_COMMON_USES = 5;

/** The flags that many commands share. A name with several meanings gets its most frequent one. */
function findCommonFlags(commands: readonly LoadedCommand[]): readonly Flag[] {
  const all = commands
    .flatMap(({ flags }): readonly Flag[] => Object.entries(flags))
    .filter((flag) => !isConnectionFlag(flag) && !hasNoEffect(flag));
  const frequentLast = all
    .map((flag) => ({ flag, uses: all.filter((other) => isSameFlag(flag, other)).length }))
    .filter(({ uses }) => uses >= MIN_COMMON_USES)
    .toSorted((a, b) => a.uses - b.uses);
  return [...new Map(frequentLast.map(({ flag }) => flag))].toSorted(([a], [b]) => (a < b ? -1 : 1));
}

function commandText({ name, alias, flags, takes, help }: LoadedCommand, common: readonly Flag[]): string {
  const isCommon = (flag: Flag): boolean => common.some((other) => isSameFlag(flag, other));
  const all: readonly Flag[] = Object.entries(flags);
  const connects = all.filter(isConnectionFlag).length === CONNECTION_FLAGS.length;
  const own = connects ? all.filter((flag) => !isConnectionFlag(flag)) : all;
  const rows = own.filter((flag) => !hasNoEffect(flag) && !isCommon(flag)).map(flagRow);
  const shared = own.filter(isCommon).map(([flag]) => code(`-${flag}`));
  const ignored = own.filter(hasNoEffect).map(([flag]) => code(`-${flag}`));
  const usage = ['steppe', name, connects ? '[connection flags]' : '', own.length > 0 ? '[flags]' : '', takes];
  return [
    `### ${name}`,
    code(usage.filter((word) => word !== '').join(' ')),
    `${escaped(help)}${alias === undefined ? '' : ` Alias: \`steppe ${alias}\`.`}`,
    ...(rows.length > 0 ? [table(['Flag', 'Effect'], rows)] : []),
    ...(shared.length > 0 ? [`[Common flags](#common-flags): ${shared.join(', ')}.`] : []),
    ...(ignored.length > 0 ? [`Accepted without effect: ${ignored.join(', ')}.`] : []),
  ].join('\n\n');
}

const groupOf = ({ name }: CommandEntry): string => name.replace(/ .*/, '');

const SORTED: readonly CommandEntry[] = COMMANDS.toSorted((a, b) => (a.name < b.name ? -1 : 1));

async function commandTexts(): Promise<string> {
  const commands: LoadedCommand[] = [];
  // One at a time: Jest cannot link modules for concurrent imports.
  for (const entry of SORTED) commands.push({ ...(await entry.load()), ...entry });
  const common = findCommonFlags(commands);
  return [
    '## Common flags',
    'A command takes only those that its section names.',
    table(['Flag', 'Effect'], common.map(flagRow)),
    '## All commands',
    ...commands.map((command) => commandText(command, common)),
  ].join('\n\n');
}

function indexRow([group, entries]: readonly [string, readonly CommandEntry[]]): readonly string[] {
  const link = ({ name }: CommandEntry): string =>
    `[${name === group ? name : name.slice(group.length + 1)}](#${name.replaceAll(' ', '-')})`;
  const own = entries.find(({ name }) => name === group);
  return [
    own === undefined ? group : link(own),
    escaped(PARENT_SYNOPSES.get(group) ?? own?.synopsis ?? ''),
    entries
      .filter((entry) => entry !== own)
      .map(link)
      .join(', '),
  ];
}

const indexRows = (): readonly (readonly string[])[] =>
  [...new Set(SORTED.map(groupOf))].map((group) => indexRow([group, SORTED.filter((each) => groupOf(each) === group)]));

const connectionRows = (): readonly (readonly string[])[] =>
  CONNECTION_FLAGS.map((flag) => {
    const variable = CONNECTION_VARIABLES[flag[0] as keyof typeof CLIENT_FLAGS];
    return [flagCell(flag), variable === '' ? '' : code(variable), escaped(flag[1].usage)];
  });

/** The text of `docs/reference/commands.md`. */
export const commandsPage = async (): Promise<string> => `# Commands

<!-- Generated by \`npm run generate\` from the definitions in packages/cli. -->

Every command of \`steppe\`, with the text that \`-help\` prints for it. [The command line](../operating/command-line.md) covers syntax,
output, exit codes and shell completion.

${table(['Command', 'Purpose', 'Subcommands'], indexRows())}

## Connection flags

Commands that call an agent take these flags. A flag overrides its environment variable.

${table(['Flag', 'Variable', 'Effect'], connectionRows())}

These variables have no flag:

${table(
  ['Variable', 'Effect'],
  [
    ['`NOMAD_HTTP_AUTH`', '`user:password` for HTTP basic authentication, such as at a proxy'],
    ['`HTTP_PROXY`, `HTTPS_PROXY`, `NO_PROXY`', 'proxy for requests, and the hosts that bypass it, as in Go programs'],
    ['`NO_COLOR`', 'the same as `NOMAD_CLI_NO_COLOR`'],
  ],
)}

Except in \`NOMAD_CLI_…\`, the prefix \`STEPPE_\` may replace \`NOMAD_\`, and takes precedence.

${await commandTexts()}
`;
