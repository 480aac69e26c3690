import { flagHelp } from '@steppe/command-line';
import { PROGRAM_FLAGS } from '@steppe/command-line/internal';
import type { CliCommand } from '@steppe/extension';
import type { CommandEntry } from '../shared/command-group.js';
import { invoke } from './invoke.js';
import { unsupportedMessage } from './unsupported-commands.js';
import type { CliIo } from '../shared/cli-io.js';
import { ALIASES, collisionOf, withoutReservedPrefix, type CommandTable } from './command-table.js';
import { loadCommandTable } from './load-command-table.js';
import { withPrintableText } from '../format/control-characters.js';
import { unknownCommand } from './unknown-command.js';

/** Exit code for an unknown command, as in shells. */
const NOT_FOUND = 127;

/** Listed first in the overview. */
const COMMON = ['run', 'stop', 'status', 'alloc', 'job', 'node', 'agent'];

/** Runs `steppe <argv>`. @param own - further commands. @returns the exit code */
export async function runCli(
  argv: readonly string[],
  streams: CliIo,
  own: readonly CliCommand[] = [],
): Promise<number> {
  const [first = ''] = argv;
  const builtIn = withoutReservedPrefix(argv);
  if (builtIn !== undefined)
    return runCli(builtIn, { ...streams, environment: { ...streams.environment, STEPPE_EXTENSIONS: '' } });
  if (/^(-v|--?version)$/.test(first)) return runCli(['version', ...argv.slice(1)], streams);
  if (first === 'init' || first === 'start') {
    const { meansJobInit, meansJobStart } = await import('../setup/job-aliases.js');
    if ((first === 'init' ? meansJobInit : meansJobStart)(argv.slice(1))) return runCli(['job', ...argv], streams);
  }
  const io = withPrintableText(streams);
  const loaded = await loadCommandTable(argv, io, own);
  const collision = collisionOf(argv, loaded);
  if (collision !== undefined) {
    io.writeError(`${collision.problem}\n`);
    return 1;
  }
  const { table, problems } = loaded;
  for (const problem of problems) io.writeError(`WARNING: ${problem}\n`);
  const found = table.find(argv);
  if (found?.entry.name === 'agent') return runAgent(found.entry, found.rest, io);
  if (found !== undefined) return invoke(found.entry, found.rest, io);
  return runParent(table, argv, io);
}

/** Handles a command line that names a parent command, or no known command. */
function runParent(table: CommandTable, argv: readonly string[], io: CliIo): number {
  const known = knownWords(table, argv);
  const unsupported = unsupportedMessage(argv, known);
  if (unsupported !== undefined) {
    io.writeError(unsupported);
    return 1;
  }
  const group = argv.slice(0, known);
  const next = argv[known];
  if (next === undefined || isHelp(next)) {
    const options = known === 0 ? `\n${flagHelp(PROGRAM_FLAGS)}` : '';
    io.writeOut(`${overview(table, group)}${options}`);
    if (next !== undefined) return 0;
  } else {
    io.writeError(unknownCommand(table, argv, known));
  }
  return known === 0 ? NOT_FOUND : 1;
}

/** Number of leading words that at least one command begins with. */
function knownWords(table: CommandTable, argv: readonly string[]): number {
  let known = 0;
  while (known < argv.length && table.wordsAfter(argv.slice(0, known + 1)).size > 0) known += 1;
  return known;
}

const isHelp = (word: string): boolean => /^(help|--?h(elp)?)$/.test(word);

async function runAgent(entry: CommandEntry, words: readonly string[], io: CliIo): Promise<number> {
  const wantsHelp = words.some((word, index) => isHelp(word) && (index === 0 || word.startsWith('-')));
  return wantsHelp ? invoke(entry, ['-help'], io) : io.runAgentCommand(words);
}

/** Usage text that lists what can follow the first words of a command, with one line for each group of commands. */
function overview(table: CommandTable, group: readonly string[]): string {
  const usage = `Usage: ${['steppe', ...group].join(' ')} <command> [options] [arguments]\n`;
  const words = [...table.wordsAfter(group)].toSorted();
  if (group.length > 0) return `${usage}\nCommands:\n${rows(table, group, words)}`;
  const others = words.filter((word) => !COMMON.includes(word) && !ALIASES.has(word));
  return `${usage}\nCommon commands:\n${rows(table, group, COMMON)}\nOther commands:\n${rows(table, group, others)}`;
}

function rows(table: CommandTable, group: readonly string[], words: readonly string[]): string {
  const width = Math.max(...words.map((word) => word.length));
  return words.map((word) => `    ${word.padEnd(width)}  ${table.synopsis([...group, word])}\n`).join('');
}
