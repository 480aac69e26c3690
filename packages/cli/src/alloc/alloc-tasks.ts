import type { ApiClient } from '@steppe/api';
import type { FlagTable, FlagValues } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { constants } from 'node:os';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { findAlloc, namedTask, taskOf } from './alloc-lookup.js';

const TASK_FLAGS = {
  ...CLIENT_FLAGS,
  verbose: { kind: 'bool', usage: 'accepted for compatibility: IDs are always shown in full' },
  task: { kind: 'string', usage: 'select only this task' },
} as const satisfies FlagTable;

const RESTART_FLAGS = {
  ...TASK_FLAGS,
  'all-tasks': { kind: 'bool', usage: 'restart all tasks in order, including those that have finished' },
} as const satisfies FlagTable;

export const allocRestart = defineCommand({
  flags: RESTART_FLAGS,
  takes: '<allocation id or prefix> [<task>]',
  help: 'Restarts the running tasks of an allocation, or one of them, in place.',
  run: async (invocation) => {
    const { flags, args } = invocation;
    const allTasks = flags['all-tasks'] === true;
    if (allTasks && (args[1] ?? flags.task) !== undefined)
      throw new UsageError('-all-tasks cannot be used with a task');
    const { client, alloc, task } = await selectTask(invocation);
    await withErrorPrefix('Error restarting allocation: ', () =>
      client.put('/v1/client/allocation/{id}/restart', alloc, { TaskName: task, AllTasks: allTasks }),
    );
    return 0;
  },
});

const SIGNAL_FLAGS = {
  ...TASK_FLAGS,
  s: { kind: 'string', oneOf: Object.keys(constants.signals), usage: 'signal to send; default SIGKILL' },
} as const satisfies FlagTable;

export const allocSignal = defineCommand({
  flags: SIGNAL_FLAGS,
  takes: '<allocation id or prefix> [<task>]',
  help: 'Sends a signal to the running tasks of an allocation, or to one of them. A task in a thread accepts only signals that end it.',
  run: async (invocation) => {
    const Signal = invocation.flags.s ?? 'SIGKILL';
    const { client, alloc, task } = await selectTask(invocation);
    await withErrorPrefix('Error signalling allocation: ', () =>
      client.put('/v1/client/allocation/{id}/signal', alloc, { Task: task, Signal }),
    );
    return 0;
  },
});

interface Invocation {
  readonly flags: FlagValues<typeof TASK_FLAGS>;
  readonly args: readonly string[];
  readonly io: CliIo;
}

interface Selection {
  readonly client: ApiClient;
  readonly alloc: { readonly id: string; readonly namespace: string };
  /** Empty for all tasks. */
  readonly task: string;
}

async function selectTask({ flags, args, io }: Invocation): Promise<Selection> {
  const [prefix] = args;
  if (prefix === undefined) {
    throw new UsageError('This command takes one or two arguments: <allocation> [<task>]');
  }
  const named = namedTask(args[1], flags.task);
  const client: ApiClient = createCommandClient({ flags, io });
  const alloc = await findAlloc(client, prefix);
  const task = named === undefined ? '' : taskOf(alloc, named);
  return { client, alloc: { id: alloc.ID, namespace: alloc.Namespace }, task };
}
