import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { inNamespace } from '../shared/in-namespace.js';
import { findAlloc, findAllocOfJob, taskOf } from './alloc-lookup.js';
import { runRemotely, SESSION_FLAGS } from './remote-command.js';

export const allocExec = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...SESSION_FLAGS,
    task: { kind: 'string', usage: 'task to run the command in; required if there are several' },
    group: { kind: 'string', usage: 'with -job: use an allocation of this group' },
    job: { kind: 'bool', usage: 'the first argument is a job; use one of its running allocations' },
  },
  takes: '<allocation id or prefix> <command> [<arguments>...]',
  help: 'Runs a command with the files, user and environment of a running task, and exits with its exit code.',
  hasTrailingCommand: true,
  run: async ({ flags, args, io }) => {
    const [prefix, ...words] = args;
    // As in `kubectl exec`, `--` may precede the command.
    const command = words[0] === '--' ? words.slice(1) : words;
    if (prefix === undefined || command.length === 0) {
      throw new UsageError('This command takes at least two arguments: <allocation> <command>');
    }
    const client = createCommandClient({ flags, io });
    const alloc = await (flags.job === true ? findAllocOfJob(client, prefix, flags.group) : findAlloc(client, prefix));
    const parameters = {
      id: alloc.ID,
      ...inNamespace(alloc.Namespace),
      task: taskOf(alloc, flags.task),
      command: JSON.stringify(command),
    };
    return withErrorPrefix('failed to exec into task: ', () =>
      runRemotely((tty) => client.socket('/v1/client/allocation/{id}/exec', { ...parameters, tty }), { flags, io }),
    );
  },
});
