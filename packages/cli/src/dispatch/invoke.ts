import { flagHelp } from '@steppe/command-line';
import { errorMessage, isSteppeError, parseGoFlags, shorten } from '@steppe/values';
import { withExactValues } from '../format/control-characters.js';
import type { CliIo } from '../shared/cli-io.js';
import type { CommandEntry } from '../shared/command-group.js';
import { UsageError, type Command } from '../shared/command.js';
import { FailureCauses } from './failure-causes.js';

/**
 * These commands rely on features of Steppe's servers, so they refuse an old agent before their first request. The
 * others use Nomad's API or only read, and ask for the version only after the agent has refused a request.
 */
const CHECKS_VERSION =
  /^(?:app|backups|deploy|ingress|join-token|machine (?:add|list|remove)|notifications|tls ca rotate)(?: |$)/;

/** Runs a command with the words after its name. @returns the exit code */
export async function invoke(entry: CommandEntry, words: readonly string[], given: CliIo): Promise<number> {
  const io = CHECKS_VERSION.test(entry.name) ? { ...given, checksVersion: true } : given;
  const command = await entry.load();
  const own = command.hasTrailingCommand === true ? words.slice(0, 1) : words;
  if (own.some((word) => /^--?(h|help)$/.test(word))) {
    io.writeOut(helpText(entry, command));
    return 0;
  }
  // Only commands that send requests pay for being watched.
  if (!Object.hasOwn(command.flags, 'address') || command.hasOwnAdvice === true)
    return run({ entry, command }, words, io);
  const causes = new FailureCauses(io);
  const code = await causes.watch(() => run({ entry, command }, words, causes.io));
  for (const line of await causes.lines(code)) io.writeError(`${line}\n`);
  return code;
}

/** Prints the error of the command. @returns the exit code */
async function run(
  { entry, command }: { readonly entry: CommandEntry; readonly command: Command },
  words: readonly string[],
  io: CliIo,
): Promise<number> {
  try {
    const { values, args } = parseGoFlags(words, command.flags);
    // Nothing after `--` is a flag.
    const isAfterDashes = words.at(-args.length - 1) === '--';
    if (command.hasTrailingCommand !== true && !isAfterDashes) rejectLateFlag(args, command);
    rejectExtraArguments(args, command);
    const isTemplate = command.flags['t']?.kind === 'string' && values['t'] !== undefined;
    return await command.run({ flags: values, args, isAfterDashes, io: isTemplate ? withExactValues(io) : io });
  } catch (error) {
    io.writeError(`${errorMessage(error)}\n`);
    if (
      error instanceof UsageError ||
      ['FLAG_INVALID', 'APP_SETTING_INVALID'].some((code) => isSteppeError(error, code))
    ) {
      io.writeError(`For additional help try '${entry.program ?? 'steppe'} ${entry.name} -help'\n`);
    }
    return command.failure ?? 1;
  }
}

/**
 * Rejects flags after the arguments, which would otherwise be treated as further arguments.
 * @throws UsageError
 */
function rejectLateFlag(args: readonly string[], { flags, takes }: Command): void {
  const takesMany = takes.includes('...');
  for (const arg of args.slice(1)) {
    const name = /^--?([a-z][^=]*)/i.exec(arg)?.[1];
    if (name === undefined) continue;
    if (Object.hasOwn(flags, name)) {
      throw new UsageError(`Flags go before the arguments: ${arg} must come before ${args[0]}`);
    }
    if (takesMany) {
      throw new UsageError(`Unknown flag ${arg}; arguments that begin with a dash go after --`);
    }
  }
}

/** @throws UsageError naming the first extra argument */
function rejectExtraArguments(args: readonly string[], { takes }: Command): void {
  const most = takes.includes('...') ? Infinity : takes.split('<').length - 1;
  if (args.length <= most) return;
  const stray = shorten(args[most] ?? '');
  throw new UsageError(
    most === 0
      ? `This command takes no arguments: ${stray}`
      : `Unexpected argument: ${stray}. This command takes ${takes}`,
  );
}

function helpText({ program = 'steppe', name, alias }: CommandEntry, { flags, takes, help }: Command): string {
  const usage = ['Usage:', program, name, '[options]', takes].filter((word) => word !== '').join(' ');
  const aliasLine = alias === undefined ? '' : `Alias: steppe ${alias}\n`;
  return `${usage}\n${aliasLine}\n  ${help}\n\n${flagHelp(flags)}`;
}
