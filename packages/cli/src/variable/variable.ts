import { UnexpectedResponse, type ApiClient, type Variable } from '@steppe/api';
import { encodeJson, errorMessage, goQuote, parseGoInt, type FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { formatColumns } from '../format/columns.js';
import { writeValue } from '../format/control-characters.js';
import { renderGoTemplate } from '../format/go-template.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { jsonField } from '../shared/json-field.js';
import { pageOf } from '../shared/pagination.js';
import { requireArgument } from '../shared/require-argument.js';
import { openUiIfRequested, UI_FLAG } from '../shared/web-ui.js';
import { lostItemsWarning, requireAppItems } from './lost-items.js';
import { inputFormat, readVariableSpecification, requirePath } from './variable-input.js';
import { outputFormat, timeText, VARIABLE_FORMATS, VARIABLE_OUTPUT_FLAGS, variableText } from './variable-output.js';

const CHECK_INDEX: FlagTable[string] & { readonly kind: 'string' } = {
  kind: 'string',
  value: 'index',
  usage: 'check-and-set: require this modify index; 0 requires that the variable does not exist',
};

const VARIABLE = '/v1/var/{path}';

/** Path segments of a variable in the web UI: `a`, `b@default`. */
const variablePage = ({ Path, Namespace }: Variable): readonly string[] => `${Path}@${Namespace}`.split('/');

export const varGet = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...VARIABLE_OUTPUT_FLAGS,
    ...UI_FLAG,
    item: { kind: 'string', value: 'key', usage: 'print only the value of this item, without a line break' },
  },
  takes: '<variable path>',
  help: 'Shows a variable.',
  run: async ({ flags, args, io }) => {
    const path = requireArgument(args, '<path>');
    const format = outputFormat(flags, io, VARIABLE_FORMATS, 'table');
    const variable = await readVariable(createCommandClient({ flags, io }), path);
    await openUiIfRequested({ flags, io }, 'variables', 'var', ...variablePage(variable));
    if (flags.item === undefined) {
      const text = variableText(variable, format, flags.template);
      if (format === 'go-template') writeValue(io, text);
      else io.writeOut(text);
      return 0;
    }
    const value = Object.entries(variable.Items ?? {}).find(([key]) => key === flags.item)?.[1];
    if (value === undefined) throw new Error(`Variable does not contain ${goQuote(flags.item)} item`);
    writeValue(io, value);
    return 0;
  },
});

async function readVariable(client: ApiClient, path: string): Promise<Variable> {
  try {
    return await client.get(VARIABLE, { path });
  } catch (error) {
    const isMissing = error instanceof UnexpectedResponse && error.status === 404;
    const problem = isMissing ? 'Variable not found' : `Error retrieving variable: ${errorMessage(error)}`;
    throw new Error(problem, { cause: error });
  }
}

export const varList = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...VARIABLE_OUTPUT_FLAGS,
    ...UI_FLAG,
    filter: { kind: 'string', usage: 'show only variables that match this expression' },
    'per-page': { kind: 'int', usage: 'show at most this many variables' },
    'page-token': { kind: 'string', usage: 'continue with this token of the previous page' },
  },
  takes: '[<variable path prefix>]',
  help: 'Lists variables, without their items.',
  run: async ({ flags, args, io }) => {
    const format = outputFormat(flags, io, ['go-template', 'json', 'table', 'terse'], 'table');
    const client = createCommandClient({ flags, io });
    const page = await withErrorPrefix('Error retrieving vars: ', () =>
      client.page('/v1/vars', { prefix: args[0], ...pageOf(flags) }),
    );
    const directory = args[0] === undefined ? [] : ['path', ...args[0].split('/').filter((name) => name !== '')];
    await openUiIfRequested({ flags, io }, 'variables', ...directory);
    const variables = page.value;
    const { nextToken } = page;
    if (format === 'json') {
      const paged = { Data: variables, QueryMeta: { LastIndex: page.index, NextToken: nextToken } };
      io.writeOut(encodeJson(flags['per-page'] === undefined ? variables : paged, { pretty: true }));
      return 0;
    }
    const isWide = flags.namespace === '*';
    if (format === 'go-template') io.writeOut(`${renderGoTemplate(flags.template ?? '', variables)}\n`);
    else if (format === 'terse') {
      io.writeOut(`${formatColumns(variables.map(({ Namespace, Path }) => [...(isWide ? [Namespace] : []), Path]))}\n`);
    } else if (variables.length === 0) io.writeOut('No matching variables found\n');
    else {
      const rows = variables.map(({ Namespace, Path, ModifyTime }) => [Namespace, Path, timeText(ModifyTime)]);
      io.writeOut(`${formatColumns([['Namespace', 'Path', 'Last Updated'], ...rows])}\n`);
    }
    if (nextToken !== undefined) io.writeError(`Next page token: ${nextToken}\n`);
    return 0;
  },
});

export const varPut = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...VARIABLE_OUTPUT_FLAGS,
    ...UI_FLAG,
    'check-index': CHECK_INDEX,
    force: { kind: 'bool', usage: 'replace the variable without check-and-set' },
    in: {
      kind: 'string',
      oneOf: ['hcl', 'json'],
      usage: 'format of the specification: hcl or json; default from the file extension, or json',
    },
    verbose: { kind: 'bool', usage: 'log progress to standard error' },
  },
  takes: '[<variable path>] [@<specification>] [<key>=<value>]...',
  help: 'Creates a variable, or replaces all of its items. Values may be @file, or - for standard input.',
  run: async ({ flags, args, io }) => {
    const format = outputFormat(flags, io, VARIABLE_FORMATS, 'none');
    const input = inputFormat(flags.in);
    if (args.length === 0) throw new UsageError('Not enough arguments (expected >1, got 0)');
    const log = (text: string): void => void (flags.verbose === true && io.writeError(`${text}\n`));
    const { ModifyIndex = 0, ...variable } = await readVariableSpecification(args, input, io);
    if (args.length === 1 && args[0] === variable.Path) throw new UsageError('Must supply data');
    const { Path = '', Items = {} } = variable;
    const checkIndex = flags.force === true ? undefined : (checkIndexOf(flags['check-index']) ?? ModifyIndex);
    log(`Writing to path ${goQuote(Path)}`);
    warnAbout(Object.keys(Items), (text) => io.writeError(text));
    const namespace = flags.namespace ?? variable.Namespace;
    const key = { path: requirePath(Path), namespace, cas: checkIndex };
    const client = createCommandClient({ flags, io });
    const after = { path: key.path, namespace, keys: Object.keys(Items) };
    await requireAppItems(client, after);
    const written = await withConflicts('Error creating variable: ', { path: Path, checkIndex }, () =>
      client.put(VARIABLE, key, { Path, Items }),
    );
    io.writeError(await lostItemsWarning(client, after));
    await openUiIfRequested({ flags, io }, 'variables', 'var', ...variablePage(written));
    const done = `Created variable ${goQuote(Path)} with modify index ${written.ModifyIndex}`;
    if (format === 'none') io.writeOut(`${done}\n`);
    else log(done);
    io.writeOut(variableText(written, format, flags.template));
    return 0;
  },
});

export const varPurge = defineCommand({
  flags: { ...CLIENT_FLAGS, 'check-index': CHECK_INDEX },
  takes: '<variable path>',
  help: 'Deletes a variable.',
  run: async ({ flags, args, io }) => {
    const path = requireArgument(args, '<path>');
    const checkIndex = checkIndexOf(flags['check-index']);
    const client = createCommandClient({ flags, io });
    await withConflicts('Error purging variable: ', { path, checkIndex }, () =>
      client.delete(VARIABLE, { path, cas: checkIndex }),
    );
    io.writeError(await lostItemsWarning(client, { path, namespace: undefined, keys: [] }));
    io.writeOut(`Successfully purged variable ${goQuote(path)}!\n`);
    return 0;
  },
});

/** @throws an `Error` if the value is not an index */
function checkIndexOf(given: string | undefined): number | undefined {
  if (given === undefined) return undefined;
  const index = parseGoInt(given);
  if (index === undefined || index < 0n) {
    throw new Error(`Invalid -check-index value ${goQuote(given)}: not parsable as uint64`);
  }
  return Number(index);
}

interface Condition {
  readonly path: string;
  readonly checkIndex: number | undefined;
}

/** Describes check-and-set conflicts. @throws an `Error` with `prefix`, or one that describes the conflict */
async function withConflicts<T>(prefix: string, condition: Condition, write: () => Promise<T>): Promise<T> {
  try {
    return await write();
  } catch (error) {
    const isConflict = error instanceof UnexpectedResponse && error.status === 409;
    const problem = isConflict ? conflictText(JSON.parse(error.body), condition) : `${prefix}${errorMessage(error)}`;
    throw new Error(problem, { cause: error });
  }
}

/** @param current - the body of the 409 response: the stored variable, or zero values if it is missing or locked */
function conflictText(current: unknown, { path, checkIndex }: Condition): string {
  const index = Number(jsonField(current, 'ModifyIndex'));
  if (index === 0 && (checkIndex === undefined || checkIndex === 0)) return `Variable ${goQuote(path)} is locked`;
  const updated =
    index === 0
      ? ' It does not exist, or is locked.'
      : ` It was last updated on ${timeText(Number(jsonField(current, 'ModifyTime')))}.`;
  return [
    'Check-and-Set conflict',
    '',
    `    Your provided check-index (${checkIndex}) does not match the server-side index (${index}).`,
    `   ${updated} If you are sure, repeat the command with -check-index=${index}.`,
  ].join('\n');
}

/** Warns about keys that templates cannot access with dot notation. */
function warnAbout(keys: readonly string[], log: (text: string) => void): void {
  const warnings = keys.flatMap((key) => {
    const characters = new Set(key.match(/[^\p{L}\p{N}_]/gu));
    if (characters.size === 0) return [];
    const shown = [...characters].map(goQuote).join(' ');
    return [
      `* ${goQuote(key)} contains characters [${shown}] that require the 'index' function for direct access in templates`,
    ];
  });
  if (warnings.length === 0) return;
  log(
    `Variable Warnings:\n${warnings.length} warning${warnings.length === 1 ? '' : 's'}:\n\n${warnings.join('\n')}\n\n`,
  );
}
