import { replaceFile } from '@steppe/runtime/internal';
import { fileProblem, formatBytes, formatDurationMs, withErrorPrefix } from '@steppe/values/internal';
import { readSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { formatColumns } from '../format/columns.js';
import { resolveNodeId } from '../node/node-lookup.js';
import { createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { datedName, requireNewFile } from '../shared/new-file.js';
import { untilInterrupted } from '../shared/until-interrupted.js';
import { HeapGraph } from './heap-graph.js';
import { TARGET_FLAGS } from './profile-capture.js';
import { topOf } from './profile-output.js';
import { retainingPaths } from './retaining-paths.js';

const TOP_FLAG = { kind: 'int', usage: 'number of retaining paths to show, 0 for none; default 10' } as const;

export const profileSnapshot = defineCommand({
  flags: { ...TARGET_FLAGS, top: TOP_FLAG },
  takes: '',
  help: "Saves a heap snapshot of an agent for Chrome's developer tools, and shows what retains the most memory. The agent stands still meanwhile. The file holds its secrets, so this needs a management token.",
  run: async ({ flags, io }) => {
    const top = topOf(flags);
    if (flags['node-id'] === '') throw new UsageError('-node-id must not be empty');
    const file = flags.o ?? datedName('steppe-heap', '.heapsnapshot');
    await requireNewFile(file);
    const client = createCommandClient({ flags, io });
    const isSaved = await untilInterrupted(io, (signal) =>
      withErrorPrefix('Error taking snapshot: ', async () => {
        const nodeId = await resolveNodeId(client, flags['node-id'] ?? '');
        const serverId = flags['server-id'];
        const query = {
          ...(nodeId !== '' && { node_id: nodeId }),
          ...(serverId !== undefined && { server_id: serverId }),
        };
        const { header, body } = await client.download('/v1/agent/pprof/heapsnapshot', query, { signal });
        const seconds = Math.ceil(Number(header('x-steppe-pause-ms') ?? 0) / 1_000);
        if (seconds > 0) io.writeOut(`The agent stands still for up to ${formatDurationMs(seconds * 1_000)}\n`);
        await replaceFile(file, body, { temporary: `${file}.tmp` });
        return true;
      }),
    );
    if (isSaved === undefined)
      throw new Error('Interrupted. Nothing was saved; a pause that has begun runs to its end.');
    io.writeOut(`Snapshot written to ${file}. It holds the secrets of the agent.\n`);
    if (top > 0) io.writeOut(`\n${await describeRetainers(file, top)}`);
    return 0;
  },
});

export const profileRetainers = defineCommand({
  flags: { top: TOP_FLAG },
  takes: '<file>',
  help: 'Shows what retains the most memory in a saved heap snapshot of any Node.js program.',
  run: async ({ flags, args: [file], io }) => {
    if (file === undefined) throw new UsageError('This command takes one argument: <file>');
    io.writeOut(await describeRetainers(file, topOf(flags)));
    return 0;
  },
});

const describeRetainers = (file: string, top: number): Promise<string> =>
  withErrorPrefix(`Error reading ${file}: `, async () => {
    const rows = retainingPaths(await readGraph(file))
      .slice(0, top)
      .map(({ bytes, isLowerBound, count, className, path }) => [
        `${isLowerBound ? 'at least ' : ''}${formatBytes(bytes)}`,
        `${count}`,
        className,
        path,
      ]);
    return `${formatColumns([['Retained', 'Objects', 'Class', 'Path'], ...rows])}\n`;
  });

async function readGraph(file: string): Promise<HeapGraph> {
  const handle = await open(file).catch((error: unknown) => {
    throw new Error(fileProblem(file, error), { cause: error });
  });
  try {
    if ((await handle.stat()).isDirectory()) throw new Error('it is a directory');
    return new HeapGraph((buffer) => readSync(handle.fd, buffer));
  } finally {
    await handle.close();
  }
}
