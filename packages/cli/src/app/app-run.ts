import { hasEnded, withOneOff } from '@steppe/apps/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { runRemotely, SESSION_FLAGS } from '../alloc/remote-command.js';
import { explainFailure } from '../deploy/failure-report.js';
import { defineCommand, UsageError } from '../shared/command.js';
import { COMMON_FLAGS, findApp, findAppFlag } from './find-app.js';

export const appRun = defineCommand({
  flags: {
    ...COMMON_FLAGS,
    ...SESSION_FLAGS,
    memory: { kind: 'int', usage: 'memory of the command in MiB; default that of an instance' },
  },
  takes: '[--] <command> [<arguments>...]',
  help: 'Runs a command with the code, values and volumes of an app, in an allocation of its own, and exits with its exit code. A single argument is a line for the shell. The command ends when its connection does.',
  hasTrailingCommand: true,
  run: async ({ flags, args, isAfterDashes = false, io }) => {
    const words = args[0] === '--' ? args.slice(1) : args;
    if (words.length === 0) throw new UsageError('This command takes at least one argument: <command>');
    if ((flags.memory ?? 64) < 64) throw new UsageError(`-memory must be at least 64, got ${flags.memory}`);
    // The command would run in production.
    const late =
      (flags.target ?? flags.name) === undefined ? findAppFlag(isAfterDashes ? ['--', ...args] : args) : undefined;
    if (late !== undefined)
      throw new UsageError(`Put ${late} before the command. If it is a flag of the command, quote the whole command`);
    const { client, report, app } = await findApp(flags, io);
    return withOneOff({ client, report }, app, flags.memory, async ({ allocation, commandOf }) => {
      if (hasEnded(allocation))
        throw new Error(`${await explainFailure(client, allocation)}\nThe command could not start.`);
      const parameters = { id: allocation.ID, task: 'app', command: JSON.stringify(commandOf(words)) };
      return withErrorPrefix('Error running the command: ', () =>
        runRemotely((tty) => client.socket('/v1/client/allocation/{id}/exec', { ...parameters, tty }), { flags, io }),
      );
    });
  },
});
