import type { AllocFileInfo } from '@steppe/api';
import type { FlagTable } from '@steppe/values';
import { formatBytes, withErrorPrefix } from '@steppe/values/internal';
import { formatColumns } from '../format/columns.js';
import { formatTime } from '../format/time.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { inNamespace } from '../shared/in-namespace.js';
import { untilInterrupted } from '../shared/until-interrupted.js';
import { findAlloc, findAllocOfJob } from './alloc-lookup.js';
import { copyFrames } from './frame-copy.js';
import { startPosition, TAIL_FLAGS } from './tail.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...TAIL_FLAGS,
  H: { kind: 'bool', usage: 'print sizes in bytes' },
  job: { kind: 'string', value: 'job', usage: 'use an allocation of this job, preferably a running one' },
  group: { kind: 'string', usage: 'with -job: use an allocation of this group' },
  verbose: { kind: 'bool', usage: 'accepted for compatibility: IDs are always shown in full' },
  stat: { kind: 'bool', usage: 'show metadata instead of content' },
} as const satisfies FlagTable;

export const allocFs = defineCommand({
  flags: FLAGS,
  takes: '<allocation id or prefix> [<path>]',
  help: 'Lists a directory of an allocation, or prints a file.',
  run: async ({ flags, args, io }) => {
    const rest = flags.job === undefined ? args.slice(1) : args;
    const prefix = flags.job ?? args[0];
    if (prefix === undefined || rest.length > 1) {
      throw new UsageError('This command takes one or two arguments: <allocation> [<path>]');
    }
    const start = startPosition(flags);
    const client = createCommandClient({ flags, io });
    const { ID, Namespace } = await (flags.job === undefined
      ? findAlloc(client, prefix)
      : findAllocOfJob(client, prefix, flags.group));
    const query = { id: ID, ...inNamespace(Namespace), path: rest[0] ?? '/' };
    const file = await withErrorPrefix('Error reading path: ', () => client.get('/v1/client/fs/stat/{id}', query));
    const size = flags.H === true ? String : formatBytes;
    if (flags.stat === true) io.writeOut(`${fileTable([file], size)}\n`);
    else if (file.IsDir) {
      const files = await withErrorPrefix('Error listing path: ', () => client.get('/v1/client/fs/ls/{id}', query));
      io.writeOut(`${fileTable(files, size)}\n`);
    } else {
      const path = '/v1/client/fs/stream/{id}';
      const range = { ...query, follow: `${flags.f === true}` };
      await withErrorPrefix('Error reading file: ', () =>
        untilInterrupted(io, (signal) => copyFrames(client, { path, query: range, start, signal }, io)),
      );
    }
    return 0;
  },
});

const fileTable = (files: readonly AllocFileInfo[], size: (bytes: number) => string): string =>
  formatColumns([
    ['Mode', 'Size', 'Modified Time', 'Name'],
    ...files.map(({ FileMode, Size, ModTime, Name, IsDir }) => [
      FileMode,
      size(Size),
      formatTime(ModTime),
      IsDir ? `${Name}/` : Name,
    ]),
  ]);
