import { shorten, similarWord } from '@steppe/values';
import type { CommandTable } from './command-table.js';

/** Flags of the program itself. */
const OWN_FLAGS = ['-autocomplete-install', '-autocomplete-uninstall', '-help', '-version'];

/**
 * Error text for an unknown command, with a suggestion if a similar one exists.
 * @param known - number of leading words of `argv` that match a command
 */
export function unknownCommand(table: CommandTable, argv: readonly string[], known: number): string {
  const wrong = argv[known] ?? '';
  const group = argv.slice(0, known);
  const unknown = `unknown command: ${[...group, shorten(wrong)].join(' ')}`;
  const help = `For additional help try '${['steppe', ...group, '-help'].join(' ')}'\n`;
  if (wrong.startsWith('-')) {
    const flag = known === 0 ? similarWord(wrong, OWN_FLAGS) : undefined;
    return `${unknown}; ${flag === undefined ? 'flags go after the command name' : `did you mean ${flag}?`}\n${help}`;
  }
  const similar = similarWord(wrong, table.wordsAfter(group));
  const suggestion = similar === undefined ? '' : `; did you mean "steppe ${[...group, similar].join(' ')}"?`;
  return `${unknown}${suggestion}\n${help}`;
}
