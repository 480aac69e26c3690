import { flagHelp, PROGRAM_FLAGS } from '@steppe/command-line';
import type { CommandEntry } from '../shared/command-group.js';
import { invoke } from './invoke.js';
import { unsupportedMessage } from './unsupported-commands.js';
import type { CliIo } from '../shared/cli-io.js';
import { findCommand, wordsAfter } from './find-command.js';
import { withPrintableText } from '../format/control-characters.js';
import { overview } from './overview.js';
import { unknownCommand } from './unknown-command.js';

/** Exit code for an unknown command, as in shells. */
const NOT_FOUND = 127;

/** Runs `steppe <argv>`. @returns the exit code */
export async function runCli(argv: readonly string[], streams: CliIo): Promise<number> {
  const [first = ''] = argv;
  if (/^(-v|--?version)$/.test(first)) return runCli(['version', ...argv.slice(1)], streams);
  const io = withPrintableText(streams);
  const found = findCommand(argv);
  if (found?.entry.name === 'agent') return runAgent(found.entry, found.rest, io);
  if (found !== undefined) return invoke(found.entry, found.rest, io);
  return runParent(argv, io);
}

/** Handles a command line that names a parent command, or no known command. */
function runParent(argv: readonly string[], io: CliIo): number {
  const unsupported = unsupportedMessage(argv);
  if (unsupported !== undefined) {
    io.writeError(unsupported);
    return 1;
  }
  const known = knownWords(argv);
  const group = argv.slice(0, known);
  const next = argv[known];
  if (next === undefined || isHelp(next)) {
    const options = known === 0 ? `\n${flagHelp(PROGRAM_FLAGS)}` : '';
    io.writeOut(`${overview(group)}${options}`);
    if (next !== undefined) return 0;
  } else {
    io.writeError(unknownCommand(argv, known));
  }
  return known === 0 ? NOT_FOUND : 1;
}

/** Number of leading words that at least one command begins with. */
function knownWords(argv: readonly string[]): number {
  let known = 0;
  while (known < argv.length && wordsAfter(argv.slice(0, known + 1)).size > 0) known += 1;
  return known;
}

const isHelp = (word: string): boolean => /^(help|--?h(elp)?)$/.test(word);

async function runAgent(entry: CommandEntry, words: readonly string[], io: CliIo): Promise<number> {
  const wantsHelp = words.some((word, index) => isHelp(word) && (index === 0 || word.startsWith('-')));
  return wantsHelp ? invoke(entry, ['-help'], io) : io.runAgentCommand(words);
}
