import type { CliCommand } from '@steppe/extension';
import type { CliIo } from '../shared/cli-io.js';
import { BUILT_IN, type CommandTable } from './command-table.js';

/**
 * The commands among which to look for a command line. Extensions are only loaded if it names no built-in command, so they
 * can neither slow those down nor break them.
 * @param own - the commands of the program
 * @returns also one message for each extension or command that had to be left out
 */
export async function loadCommandTable(
  argv: readonly string[],
  environment: CliIo['environment'],
  own: readonly CliCommand[],
): Promise<{ readonly table: CommandTable; readonly problems: readonly string[] }> {
  const paths = environment['STEPPE_EXTENSIONS'] ?? '';
  if ((paths === '' && own.length === 0) || BUILT_IN.find(argv) !== undefined) return { table: BUILT_IN, problems: [] };
  const { extendTable } = await import('../extensions/extended-table.js');
  return extendTable(own, paths);
}

/** Whether a command line is looked for among the commands of `STEPPE_EXTENSIONS`. */
export const loadsExtensions = (argv: readonly string[], environment: CliIo['environment']): boolean =>
  (environment['STEPPE_EXTENSIONS'] ?? '') !== '' && BUILT_IN.find(argv) === undefined;
