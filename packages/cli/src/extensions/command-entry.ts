import type { ApiClient } from '@steppe/api';
import type { CliCommand, CliInvocation } from '@steppe/extension';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { inspect } from 'node:util';
import type { CommandEntry } from '../shared/command-group.js';
import { CLIENT_FLAGS, createCommandClient, UsageError, type Command } from '../shared/command.js';

/** Exit code of a command that ended with an error after an interrupt, as in shells. */
const INTERRUPTED = 130;
const MAX_EXIT_CODE = 255;

/** Adapts a contributed command to the dispatch of built-in ones. @param errorPrefix - names its extension */
export function commandEntry(contributed: CliCommand, errorPrefix: string): CommandEntry {
  const { name, synopsis, flags } = contributed;
  const takes = contributed.takes ?? '';
  const command: Command = {
    flags: { ...flags, ...CLIENT_FLAGS },
    takes,
    help: contributed.help ?? synopsis,
    run: (given) => {
      // super-linear: the usage line is written in an extension's code.
      const missing = takes.replace(/\[.*\]/, '').match(/<[^>]*>/g)?.[given.args.length];
      if (missing !== undefined) throw new UsageError(`Missing argument ${missing}. This command takes ${takes}`);
      return withErrorPrefix(errorPrefix, () => run(contributed, given));
    },
  };
  return { name, synopsis: oneLine(synopsis), load: () => Promise.resolve(command) };
}

async function run(command: CliCommand, { flags, args, io }: Parameters<Command['run']>[0]): Promise<number> {
  const interrupt = new AbortController();
  let stopListening: (() => void) | undefined;
  let client: ApiClient | undefined;
  // Getters, so that a command that needs no agent is not refused for its connection settings, and Ctrl-C ends one that
  // does not watch the signal.
  const invocation: CliInvocation = {
    flags,
    args,
    stdout: { write: io.writeOut },
    stderr: { write: io.writeError },
    get stdin() {
      return io.input();
    },
    get client() {
      return (client ??= createCommandClient({ flags, io }, { isContributed: true }));
    },
    get signal() {
      stopListening ??= io.onInterrupt(() => {
        // A second interrupt ends the process.
        stopListening?.();
        interrupt.abort();
      });
      return interrupt.signal;
    },
  };
  // Otherwise Node.js would exit without a message.
  const stuck = new Promise<never>((_, reject) =>
    io.onIdle?.(() => reject(new Error('the command waits for a promise that can never settle'))),
  );
  try {
    return exitCodeOf(await Promise.race([command.run(invocation), stuck]));
  } catch (error) {
    if (interrupt.signal.aborted) return INTERRUPTED;
    throw error;
  } finally {
    stopListening?.();
  }
}

function exitCodeOf(result: unknown = 0): number {
  if (typeof result === 'number' && Number.isInteger(result) && result >= 0 && result <= MAX_EXIT_CODE) return result;
  throw new Error(`the command must return an exit code from 0 to ${MAX_EXIT_CODE} or nothing, got ${inspect(result)}`);
}
