import { UnexpectedResponse, type Allocation, type ApiClient } from '@steppe/api';
import { AbortScope } from '@steppe/runtime/internal';
import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { untilInterrupted } from '../shared/until-interrupted.js';
import { findAlloc, findAllocOfJob, namedTask, taskOf } from './alloc-lookup.js';
import { isClientTerminal } from './alloc-state.js';
import { copyFrames } from './frame-copy.js';
import { startPosition, TAIL_FLAGS } from './tail.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...TAIL_FLAGS,
  stdout: {
    kind: 'bool',
    usage: 'show standard output; the default, with -f together with -stderr',
  },
  stderr: { kind: 'bool', usage: 'show standard error' },
  job: { kind: 'string', value: 'job', usage: 'use an allocation of this job, preferably a running one' },
  group: { kind: 'string', usage: 'with -job: use an allocation of this group' },
  verbose: { kind: 'bool', usage: 'accepted for compatibility: IDs are always shown in full' },
  task: { kind: 'string', usage: 'task to show; required if there are several' },
} as const satisfies FlagTable;

/** A signal that aborts when the allocation has ended. */
function endOf(client: ApiClient, { ID }: Allocation, signal: AbortSignal): AbortSignal {
  const ended = new AbortController();
  const watch = async (): Promise<void> => {
    const changes = client.watch('/v1/allocation/{id}', { id: ID }, { signal });
    for await (const alloc of changes) {
      if (isClientTerminal(alloc)) return ended.abort();
    }
  };
  watch().catch((error: unknown) => {
    // The allocation was garbage-collected. After any other error, the log continues until the user stops it.
    if (error instanceof UnexpectedResponse && error.status === 404) ended.abort();
  });
  return ended.signal;
}

export const allocLogs = defineCommand({
  flags: FLAGS,
  takes: '<allocation id or prefix> [<task>]',
  help: 'Shows the output of a task.',
  run: async ({ flags, args, io }) => {
    const rest = flags.job === undefined ? args.slice(1) : args;
    const prefix = flags.job ?? args[0];
    if (prefix === undefined || rest.length > 1) {
      throw new UsageError('This command takes one or two arguments: <allocation> [<task>]');
    }
    const named = namedTask(rest[0], flags.task);
    const start = startPosition(flags);
    const client = createCommandClient({ flags, io });
    const alloc = await (flags.job === undefined
      ? findAlloc(client, prefix)
      : findAllocOfJob(client, prefix, flags.group));
    const task = taskOf(alloc, named);
    const isFollowing = flags.f === true && !isClientTerminal(alloc);
    // Without either flag, follows both streams, which are written to separate outputs.
    const splitsStreams = flags.f === true && flags.stdout !== true && flags.stderr !== true;
    const outputs = [
      ...(flags.stdout === true || flags.stderr !== true ? [{ type: 'stdout', write: io.writeOut }] : []),
      ...(flags.stderr === true || splitsStreams
        ? [{ type: 'stderr', write: splitsStreams ? io.writeError : io.writeOut }]
        : []),
    ];
    const path = '/v1/client/fs/logs/{id}';
    const common = { id: alloc.ID, namespace: alloc.Namespace, task, follow: `${isFollowing}` };
    await withErrorPrefix('Error reading logs: ', () =>
      untilInterrupted(io, async (interrupted) => {
        const over = new AbortScope({ signals: [interrupted] });
        const { signal } = over;
        const ending = isFollowing ? { ended: endOf(client, alloc, signal) } : {};
        const copies = outputs.map(({ type, write }) =>
          copyFrames(client, { path, query: { ...common, type }, start, signal, write, ...ending }, io),
        );
        await Promise.all(copies).finally(() => over.abort());
      }),
    );
    return 0;
  },
});
