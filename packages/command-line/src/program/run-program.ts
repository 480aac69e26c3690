import type { FlagTable } from '@steppe/values';
import { commandCandidates } from '../completion/command-candidates.js';
import { flagHelp } from '../text/flag-help.js';
import { answerShell } from './answer-shell.js';
import { PROGRAM_FLAGS } from './program-flags.js';
import { written } from './written.js';

/** A program that has flags, but no commands. */
export interface Program {
  /** Name of the executable. */
  readonly name: string;
  /** One sentence about what it does. */
  readonly help: string;
  readonly flags: FlagTable;
  readonly version: () => Promise<string>;
  /** @returns the exit code */
  readonly run: (args: readonly string[]) => Promise<number>;
}

/** Runs a program, or shows its help or version, or completes its command line. @returns the exit code */
export async function runProgram(program: Program, process: NodeJS.Process): Promise<number> {
  const flags = { ...program.flags, ...PROGRAM_FLAGS };
  const { name } = program;
  const answered = await answerShell(
    { name, candidates: (line) => commandCandidates({ flags, takes: '' }, line) },
    process,
  );
  if (answered !== undefined) return answered;
  const args = process.argv.slice(2);
  const [first = ''] = args;
  if (first === 'help' || args.some((word) => /^--?h(elp)?$/.test(word))) {
    await written(process.stdout, `Usage: ${name} [options]\n\n  ${program.help}\n\n${flagHelp(flags)}`);
    return 0;
  }
  if (/^(-v|(--?)?version)$/.test(first)) {
    if (args.length > 1) {
      await written(process.stderr, `unexpected argument: ${args[1]}\n`);
      return 1;
    }
    await written(process.stdout, await program.version());
    return 0;
  }
  return program.run(args);
}
