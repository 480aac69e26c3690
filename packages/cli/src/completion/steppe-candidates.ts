import { commandCandidates, type TypedLine } from '@steppe/command-line';
import { PROGRAM_FLAGS } from '@steppe/command-line/internal';
import type { CliCommand } from '@steppe/extension';
import type { CliIo } from '../shared/cli-io.js';
import { loadCommandTable } from '../dispatch/load-command-table.js';

/** Completions for the word at the cursor of a `steppe` command line. */
export async function findSteppeCandidates(
  { words, word }: Pick<TypedLine, 'words' | 'word'>,
  io: Pick<CliIo, 'environment'>,
  own: readonly CliCommand[] = [],
): Promise<readonly string[]> {
  // Problems with extensions are not printed, because the user is typing.
  const { table } = await loadCommandTable(words, io, own);
  const commands = [...table.wordsAfter(words)].filter((next) => next.startsWith(word));
  const found = table.find(words);
  if (found !== undefined) {
    // Loaded on demand, because most completed words are names of commands.
    const { findArgumentCandidates } = await import('./argument-candidates.js');
    return [...commands, ...(await findArgumentCandidates(await found.entry.load(), { words: found.rest, word }, io))];
  }
  if (words.length > 0) return commands;
  return [...commands, ...(await commandCandidates({ flags: PROGRAM_FLAGS, takes: '' }, { words, word }))];
}
