import { formatBytes, formatDurationMs, withErrorPrefix } from '@steppe/values/internal';
import { open, readFile, rm } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { formatColumns } from '../format/columns.js';
import { createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { datedName, requireNewFile } from '../shared/new-file.js';
import { HeapGraph } from './heap-graph.js';
import { agentQuery, TARGET_FLAGS } from './profile-capture.js';
import { topOf } from './profile-output.js';
import { retainingPaths } from './retaining-paths.js';

const TOP_FLAG = { kind: 'int', usage: 'number of retaining paths to show, 0 for none; default 10' } as const;

export const profileSnapshot = defineCommand({
  flags: { ...TARGET_FLAGS, top: TOP_FLAG },
  takes: '',
  help: "Saves a heap snapshot of an agent for Chrome's developer tools, and shows what retains the most memory. The agent stands still meanwhile. The file holds its secrets, so this needs a management token.",
  run: async ({ flags, io }) => {
    const top = topOf(flags);
    const file = flags.o ?? datedName('steppe-heap', '.heapsnapshot');
    await requireNewFile(file);
    const client = createCommandClient({ flags, io });
    await withErrorPrefix('Error taking snapshot: ', async () => {
      const { header, body } = await client.download('/v1/agent/pprof/heapsnapshot', await agentQuery(client, flags));
      const seconds = Math.ceil(Number(header('X-Steppe-Pause-Ms') ?? 0) / 1_000);
      if (seconds > 0) io.writeOut(`The agent stands still for up to ${formatDurationMs(seconds * 1_000)}\n`);
      const output = await open(file, 'wx', 0o600);
      await pipeline(body, output.createWriteStream()).catch(async (error: unknown) => {
        await rm(file, { force: true });
        throw error;
      });
    });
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
    const rows = retainingPaths(new HeapGraph(await readFile(file)))
      .slice(0, top)
      .map(({ bytes, count, className, path }) => [formatBytes(bytes), `${count}`, className, path]);
    return `${formatColumns([['Retained', 'Objects', 'Class', 'Path'], ...rows])}\n`;
  });
