import type { NodePool } from '@steppe/api';
import { NODE_POOL_WIRE } from '@steppe/domain';
import { goQuote } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { orNone } from '../format/cells.js';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { section } from '../format/section.js';
import { jobTable } from '../job/job-table.js';
import { nodeTable } from '../node/node-table.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { nextPage, PAGE_FLAGS, pageOf } from '../shared/pagination.js';
import { requireArgument } from '../shared/require-argument.js';
import { readNamed } from '../shared/spec-file.js';
import { parseNodePoolHcl } from '../specification/parse-node-pool-hcl.js';

export const nodePoolList = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...OUTPUT_FLAGS,
    ...PAGE_FLAGS,
  },
  takes: '',
  help: 'Lists the node pools that your token may read.',
  run: async ({ flags, io }) => {
    const page = await withErrorPrefix('Error querying node pools: ', () =>
      createCommandClient({ flags, io }).page('/v1/node/pools', pageOf(flags)),
    );
    const pools = page.value;
    const rows = pools.map(({ Name, Description }) => [Name, orNone(Description)]);
    io.writeOut(
      formatted(flags, pools) ??
        `${formatColumns([['Name', 'Description'], ...rows])}${nextPage(page, 'node pools')}\n`,
    );
    return 0;
  },
});

export const nodePoolInfo = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '<node pool>',
  help: 'Shows a node pool and its scheduler configuration.',
  run: async ({ flags, args, io }) => {
    const name = requireArgument(args, '<node pool>');
    const pool = await withErrorPrefix('Error retrieving node pool: ', () =>
      createCommandClient({ flags, io }).get('/v1/node/pool/{name}', { name }),
    );
    io.writeOut(formatted(flags, pool) ?? `${poolDetails(pool)}\n`);
    return 0;
  },
});

function poolDetails({ Name, Description, Meta, SchedulerConfiguration: scheduler }: NodePool): string {
  const meta = Object.entries(Meta ?? {}).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const settings: (readonly [string, string])[] = [];
  if (scheduler && scheduler.SchedulerAlgorithm !== '') {
    settings.push(['Scheduler Algorithm', scheduler.SchedulerAlgorithm]);
  }
  const isOversubscribed = scheduler?.MemoryOversubscriptionEnabled ?? undefined;
  if (isOversubscribed !== undefined) settings.push(['Memory Oversubscription', `${isOversubscribed}`]);
  return [
    formatKeyValues([
      ['Name', Name],
      ['Description', orNone(Description)],
    ]),
    section('Metadata', meta.length === 0 ? 'No metadata' : formatKeyValues(meta)),
    section(
      'Scheduler Configuration',
      settings.length === 0 ? 'No scheduler configuration' : formatKeyValues(settings),
    ),
  ].join('\n\n');
}

export const nodePoolApply = defineCommand({
  flags: { ...CLIENT_FLAGS, json: { kind: 'bool', usage: 'treat the file as JSON' } },
  takes: '<file, or ->',
  help: 'Creates or replaces a node pool from an HCL or JSON file.',
  run: async ({ flags, args, io }) => {
    const [file] = args;
    if (file === undefined) throw new UsageError('This command takes one argument: <path>');
    const reading = {
      isJson: flags.json === true,
      what: 'node pool',
      parseHcl: (source: string) => NODE_POOL_WIRE.encode(parseNodePoolHcl(source)),
    };
    const pool = await readNamed(file, reading, io);
    await withErrorPrefix('Error applying node pool: ', () =>
      createCommandClient({ flags, io }).put('/v1/node/pools', {}, pool),
    );
    io.writeOut(`Successfully applied node pool ${goQuote(pool.Name)}!\n`);
    return 0;
  },
});

export const nodePoolDelete = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '<node pool>',
  help: 'Deletes a node pool. It must not have any nodes or jobs.',
  run: async ({ flags, args, io }) => {
    const name = requireArgument(args, '<node pool>');
    await withErrorPrefix('Error deleting node pool: ', () =>
      createCommandClient({ flags, io }).delete('/v1/node/pool/{name}', { name }),
    );
    io.writeOut(`Successfully deleted node pool ${goQuote(name)}!\n`);
    return 0;
  },
});

export const nodePoolJobs = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS, ...PAGE_FLAGS },
  takes: '<node pool>',
  help: 'Lists the jobs of a node pool.',
  run: async ({ flags, args, io }) => {
    const name = requireArgument(args, '<node pool>');
    const page = await withErrorPrefix('Error querying node pool jobs: ', () =>
      createCommandClient({ flags, io }).page('/v1/node/pool/{name}/jobs', { name, ...pageOf(flags) }),
    );
    const jobs = page.value;
    const table = jobs.length === 0 ? 'No jobs' : jobTable(jobs, { withNamespace: flags.namespace === '*' });
    io.writeOut(formatted(flags, jobs) ?? `${table}${nextPage(page, 'jobs')}\n`);
    return 0;
  },
});

export const nodePoolNodes = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...OUTPUT_FLAGS,
    ...PAGE_FLAGS,
    verbose: { kind: 'bool', usage: 'show all details and full IDs' },
  },
  takes: '<node pool>',
  help: 'Lists the nodes of a node pool.',
  run: async ({ flags, args, io }) => {
    const name = requireArgument(args, '<node pool>');
    const page = await withErrorPrefix('Error querying node pool nodes: ', () =>
      createCommandClient({ flags, io }).page('/v1/node/pool/{name}/nodes', { name, ...pageOf(flags) }),
    );
    const nodes = page.value;
    const table =
      nodes.length === 0
        ? 'No nodes'
        : nodeTable(nodes, { isVerbose: flags.verbose === true, withOs: false, withPool: false });
    io.writeOut(formatted(flags, nodes) ?? `${table}${nextPage(page, 'nodes')}\n`);
    return 0;
  },
});
