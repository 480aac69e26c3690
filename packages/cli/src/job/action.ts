import type { JobAction } from '@steppe/api';
import { goQuote } from '@steppe/values';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { findAlloc, findAllocOfJob } from '../alloc/alloc-lookup.js';
import { runRemotely, SESSION_FLAGS } from '../alloc/remote-command.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { findJob } from './job-lookup.js';

export const action = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...SESSION_FLAGS,
    job: { kind: 'string', value: 'job', usage: 'job with the action; required' },
    group: { kind: 'string', usage: 'task group of the action; required if several have it' },
    task: { kind: 'string', usage: 'task of the action; required if several have it' },
    alloc: { kind: 'string', value: 'id', usage: 'allocation to use; default: a running one of the group' },
  },
  takes: '<action>',
  help: 'Runs an action of a job in one of its tasks, and exits with its code.',
  run: async ({ flags, args, io }) => {
    const [name] = args;
    if (name === undefined) throw new UsageError('This command takes one argument: <action>');
    if (flags.job === undefined) throw new UsageError('A job is required: -job=<job>');
    const client = createCommandClient({ flags, io });
    const job = await findJob(client, flags.job);
    const all = await withErrorPrefix('Error querying job: ', () => client.get('/v1/job/{id}/actions', job));
    const { group, task } = choose(all ?? [], { name, job: job.id, ...flags });
    const alloc = await (flags.alloc === undefined
      ? findAllocOfJob(client, job.id, group)
      : findAlloc(client, flags.alloc));
    const request = { ...job, action: name, allocID: alloc.ID, group, task };
    return withErrorPrefix('failed to run action: ', () =>
      runRemotely((tty) => client.socket('/v1/job/{id}/action', { ...request, tty }), { flags, io }),
    );
  },
});

interface Choice {
  readonly name: string;
  readonly job: string;
  readonly group?: string | undefined;
  readonly task?: string | undefined;
}

/** The task with the action. @throws an `Error` that lists the actions without a single match */
function choose(all: readonly JobAction[], { group, job, name, task }: Choice): { group: string; task: string } {
  const found = all.filter(
    (each) =>
      each.Name === name &&
      (group === undefined || each.TaskGroupName === group) &&
      (task === undefined || each.TaskName === task),
  );
  const [only] = found;
  if (only !== undefined && found.length === 1) return { group: only.TaskGroupName, task: only.TaskName };
  const list = (found.length === 0 ? all : found)
    .map((each) => `\n  ${each.Name} of group ${oneLine(each.TaskGroupName)}, task ${oneLine(each.TaskName)}`)
    .join('');
  if (found.length > 1) throw new Error(`Several tasks have the action ${goQuote(name)}; use -group or -task:${list}`);
  throw new Error(`Job ${goQuote(job)} has no such action ${goQuote(name)}${list === '' ? '' : `. It has:${list}`}`);
}
