import { answerShell } from '@steppe/command-line';
import type { CliOptions } from './cli-options.js';

/**
 * Runs the `steppe` command line with the arguments, streams and environment of this process, or answers a shell's request
 * for completions. Output is flushed when it resolves; pass the result to `process.exit`, since connections may still be open.
 * @returns the exit code
 */
export async function runSteppe(options: CliOptions): Promise<number> {
  // Everything else is loaded on demand, because shells request completions while the user is typing.
  const completed = await answerShell(
    {
      name: 'steppe',
      candidates: async (line) => {
        const { findSteppeCandidates } = await import('./completion/steppe-candidates.js');
        return findSteppeCandidates(line, { environment: process.env }, options.commands);
      },
    },
    process,
  );
  return completed ?? (await import('./process/run-in-process.js')).runInProcess(options);
}
