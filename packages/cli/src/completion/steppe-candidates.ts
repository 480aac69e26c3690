import type { TypedLine } from '@steppe/command-line';
import { commandCandidates, PROGRAM_FLAGS } from '@steppe/command-line';
import type { CliIo } from '../shared/cli-io.js';
import { findCommand, wordsAfter } from '../dispatch/find-command.js';

/** Completions for the word at the cursor of a `steppe` command line. */
export async function steppeCandidates(
  { words, word }: Pick<TypedLine, 'words' | 'word'>,
  io: Pick<CliIo, 'environment'>,
): Promise<readonly string[]> {
  const commands = [...wordsAfter(words)].filter((next) => next.startsWith(word));
  const found = findCommand(words);
  if (found !== undefined) {
    // Loaded on demand, because most completed words are names of commands.
    const { argumentCandidates } = await import('./argument-candidates.js');
    return [...commands, ...(await argumentCandidates(await found.entry.load(), { words: found.rest, word }, io))];
  }
  if (words.length > 0) return commands;
  return [...commands, ...(await commandCandidates({ flags: PROGRAM_FLAGS, takes: '' }, { words, word }))];
}
