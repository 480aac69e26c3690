import { commandCandidates, type TypedLine } from '@steppe/command-line';
import { parseGoFlags, type FlagTable, type FlagValues } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';
import { createCommandClient, type CLIENT_FLAGS, type Command } from '../shared/command.js';
import { agentNames } from './agent-names.js';

/** Completions for a word after the name of a command. Queries the agent that the command would use. */
export function findArgumentCandidates(
  command: Command,
  line: Pick<TypedLine, 'words' | 'word'>,
  io: Pick<CliIo, 'environment'>,
): Promise<readonly string[]> {
  const connect = () => createCommandClient({ flags: connectionFlags(line.words, command.flags), io });
  return commandCandidates(command, line, agentNames(connect));
}

/** Flags that have been typed so far; the last one may still lack its value. */
function connectionFlags(words: readonly string[], flags: FlagTable): FlagValues<typeof CLIENT_FLAGS> {
  for (const typed of [words, words.slice(0, -1)]) {
    try {
      return parseGoFlags(typed, flags).values;
    } catch {
      // Without the flag at the cursor, the others may be valid.
    }
  }
  return {};
}
