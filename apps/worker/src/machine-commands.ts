import { BUILD } from '@steppe/agent-core';
import { RESTART_LINK } from '@steppe/agent-core/internal';
import { flagHelp } from '@steppe/command-line';
import {
  createProcessHost,
  JOIN_COMMAND,
  joinCluster,
  LEAVE_COMMAND,
  leaveCluster,
  START_COMMAND,
  startMachine,
  type SetupHost,
} from '@steppe/setup/internal';
import { errorMessage, parseGoFlags, type FlagTable, type FlagValues } from '@steppe/values';

interface MachineCommand<Flags extends FlagTable> {
  readonly flags: Flags;
  readonly takes: string;
  readonly help: string;
}

/** Each command takes the name of the program and the arguments, starting with its own name, and returns the exit code. */
export const MACHINE_COMMANDS = {
  join: (program, argv) => run([program, ...argv], JOIN_COMMAND, joinCluster),
  leave: (program, argv) =>
    run([program, ...argv], LEAVE_COMMAND, async (flags, _, host) => {
      const { readMountpoints, removePath, uninstallNode } = await import('./node-cleanup.js');
      await leaveCluster(flags, { ...host, readMountpoints, removePath, uninstallNode });
    }),
  start: (program, argv) => run([program, ...argv], START_COMMAND, (flags, _, host) => startMachine(flags, host)),
} satisfies Record<string, (program: string, argv: readonly string[]) => Promise<number>>;

async function run<Flags extends FlagTable>(
  [program, name, ...words]: readonly string[],
  { flags, takes, help }: MachineCommand<Flags>,
  action: (flags: FlagValues<Flags>, args: readonly string[], host: SetupHost) => Promise<void>,
): Promise<number> {
  const { stdout, stderr } = process;
  try {
    if (words.some((word) => /^--?h(elp)?$/.test(word))) {
      stdout.write(`Usage: ${program} ${name} [options]${takes && ` ${takes}`}\n\n  ${help}\n\n${flagHelp(flags)}`);
      return 0;
    }
    const { values, args } = parseGoFlags(words, flags);
    if (takes === '' && args.length > 0) throw new Error('This command takes no arguments.');
    const host = createProcessHost({
      version: BUILD.steppeVersion,
      environment: process.env,
      writeOut: (text) => void stdout.write(text),
      writeError: (text) => void stderr.write(text),
      input: () => process.stdin,
      restartLink: RESTART_LINK,
    });
    await action(values, args, host);
    return 0;
  } catch (error) {
    stderr.write(`${errorMessage(error)}\n`);
    return 1;
  } finally {
    // Exiting would discard output that pipes have not accepted yet.
    await Promise.all([stdout, stderr].map((out) => new Promise((resolve) => out.write('', resolve))));
  }
}
