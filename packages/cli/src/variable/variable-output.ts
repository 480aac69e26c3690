import type { Variable } from '@steppe/api';
import { encodeTimestamp } from '@steppe/domain/internal';
import { goQuote, nanosecondsToMs, type FlagTable, type FlagValues } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';
import { UsageError } from '../shared/command.js';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { renderGoTemplate } from '../format/go-template.js';

export const VARIABLE_OUTPUT_FLAGS = {
  out: {
    kind: 'string',
    oneOf: ['go-template', 'hcl', 'json', 'none', 'table'],
    usage: 'format of the output, such as table, json or go-template; default: a table in a terminal, otherwise json',
  },
  template: { kind: 'string', usage: 'Go template for -out=go-template' },
} as const satisfies FlagTable;

/**
 * Returns the output format that the flags select.
 * @param formats - the formats that the command supports
 * @param inTerminal - the default in a terminal
 * @throws UsageError for another format, or for a template that does not belong to the format
 */
export function outputFormat<Format extends string>(
  { out, template }: FlagValues<typeof VARIABLE_OUTPUT_FLAGS>,
  { isTerminal }: Pick<CliIo, 'isTerminal'>,
  formats: readonly Format[],
  inTerminal: NoInfer<Format>,
): Format | 'json' {
  const format = out === undefined ? (isTerminal ? inTerminal : 'json') : formats.find((each) => each === out);
  if (format === undefined) {
    throw new UsageError(`Invalid value for "-out"; valid values are [${formats.join(', ')}]`);
  }
  if (template !== undefined && format !== 'go-template') {
    throw new UsageError("The '-template' flag is only valid when using 'go-template' formatting");
  }
  if (template === undefined && format === 'go-template') {
    throw new UsageError("A template must be supplied using '-template' when using go-template formatting");
  }
  return format;
}

export const VARIABLE_FORMATS = ['go-template', 'hcl', 'json', 'none', 'table'] as const;

/** A variable in the format that {@link outputFormat} has selected. */
export function variableText(
  variable: Variable,
  format: (typeof VARIABLE_FORMATS)[number],
  template: string | undefined,
): string {
  switch (format) {
    case 'none':
      return '';
    case 'table':
      return `${tableOf(variable)}\n`;
    case 'hcl':
      return hclOf(variable);
    case 'go-template':
      return `${renderGoTemplate(template ?? '', variable)}\n`;
    case 'json':
      return `${JSON.stringify(inOrder(variable), undefined, 2)}\n`;
  }
}

/** RFC 3339. */
export const timeText = (nanoseconds: number): string =>
  encodeTimestamp(Math.floor(nanosecondsToMs(BigInt(nanoseconds)) / 1_000) * 1_000) ?? '';

const itemsOf = ({ Items }: Variable): readonly (readonly [string, string])[] =>
  Object.entries(Items ?? {}).toSorted(([a], [b]) => (a < b ? -1 : 1));

function inOrder(variable: Variable): object {
  const { Namespace, Path, CreateIndex, ModifyIndex, CreateTime, ModifyTime, Items, Lock } = variable;
  const items = Items ? Object.fromEntries(itemsOf(variable)) : null;
  const metadata = { Namespace, Path, CreateIndex, ModifyIndex, CreateTime, ModifyTime };
  return { ...metadata, Items: items, ...(Lock ? { Lock } : {}) };
}

const tableOf = (variable: Variable): string =>
  [
    formatKeyValues([
      ['Namespace', variable.Namespace],
      ['Path', variable.Path],
      ['Create Time', timeText(variable.CreateTime)],
      ...(variable.ModifyTime === variable.CreateTime ? [] : [['Modify Time', timeText(variable.ModifyTime)] as const]),
      ['Check Index', `${variable.ModifyIndex}`],
    ]),
    '',
    'Items',
    formatKeyValues(itemsOf(variable)),
  ].join('\n');

/** The variable as a specification that `var put` reads. */
function hclOf(variable: Variable): string {
  const items = itemsOf(variable).map(([key, value]) => [
    `  ${/^[\p{L}_][\p{L}\p{N}_-]*$/u.test(key) ? key : goQuote(key)}`,
    goQuote(value),
  ]);
  return [
    '',
    `namespace    = ${goQuote(variable.Namespace)}`,
    `path         = ${goQuote(variable.Path)}`,
    `create_index = ${variable.CreateIndex}  # Set by server`,
    `modify_index = ${variable.ModifyIndex}  # Set by server; consulted for check-and-set`,
    `create_time  = ${variable.CreateTime}  # Set by server`,
    `modify_time  = ${variable.ModifyTime}  # Set by server`,
    '',
    'items = {',
    formatColumns(items, { separator: ' = ' }),
    '}',
    '',
    '',
  ].join('\n');
}
