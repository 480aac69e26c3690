import type { Allocation, AllocResourceUsage, ApiClient, CSIVolumeListStub, NodeListStub } from '@steppe/api';
import { unlessDenied } from '@steppe/api/internal';
import { shellWord } from '@steppe/command-line';
import { mapLimit } from '@steppe/runtime/internal';
import { errorMessage, type FlagTable, type FlagValues } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { allocTable } from '../alloc/alloc-table.js';
import { fetchAllocUsage } from '../alloc/alloc-usage.js';
import { volumeRequestsOf } from '../alloc/alloc-volumes.js';
import { section } from '../format/section.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { TOO_SHORT } from '../shared/id-lookup.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { pageOf } from '../shared/pagination.js';
import { retrieveStats } from '../shared/retrieve-stats.js';
import { openUiIfRequested, UI_FLAG } from '../shared/web-ui.js';
import { listCsiVolumes } from '../volume/volume-lookup.js';
import { nodeDetails, nodeProperties } from './node-details.js';
import { fetchOwnNodeId, findNode } from './node-lookup.js';
import { nodeResources } from './node-resources.js';
import { nodeTable } from './node-table.js';
import { nodeUsage } from './node-usage.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  ...UI_FLAG,
  self: { kind: 'bool', usage: 'show the local node of the agent' },
  short: { kind: 'bool', usage: 'for a single node: show only a summary' },
  stats: { kind: 'bool', usage: 'for a single node: show the usage of each CPU and disk' },
  verbose: { kind: 'bool', usage: 'show all details and full IDs' },
  quiet: { kind: 'bool', usage: 'print only IDs' },
  allocs: { kind: 'bool', usage: 'in the list: show the number of running allocations' },
  os: { kind: 'bool', usage: 'in the list: show operating systems' },
  filter: { kind: 'string', usage: 'in the list: show only nodes that match this expression' },
  'per-page': { kind: 'int', usage: 'in the list: number of nodes per page' },
  'page-token': { kind: 'string', usage: 'in the list: token of the page to show' },
} as const satisfies FlagTable;
type Flags = FlagValues<typeof FLAGS>;

export const nodeStatus = defineCommand({
  flags: FLAGS,
  takes: '[<node id or prefix>]',
  help: 'Lists the client nodes of the region, or shows the one with an ID, prefix or name in detail.',
  run: async ({ flags, args, io }) => {
    if (flags.quiet === true && (flags.verbose === true || flags.json === true)) {
      throw new UsageError('-quiet cannot be used with -verbose or -json');
    }
    const client = createCommandClient({ flags, io });
    if (args[0] === undefined && flags.self !== true) return list(client, flags, io);
    const id = flags.self === true ? await fetchOwnNodeId(client) : (args[0] ?? '');
    if (id === '') throw new Error(TOO_SHORT);
    return show(client, id, flags, io);
  },
});

async function list(client: ApiClient, flags: Flags, io: CliIo): Promise<number> {
  const query = { ...(flags.os === true ? { os: true } : {}), ...pageOf(flags) };
  const { value, nextToken } = await client.page('/v1/nodes', query).catch((error: unknown) => {
    throw new Error(`Error querying node status: ${errorMessage(error)}`, { cause: error });
  });
  const nodes = value;
  await openUiIfRequested({ flags, io }, 'clients');
  const other = formatted(flags, nodes);
  if (other !== undefined) io.writeOut(other);
  else if (nodes.length === 0) io.writeOut('No nodes registered\n');
  else if (flags.quiet === true) io.writeOut(nodes.map(({ ID }) => `${ID}\n`).join(''));
  else {
    const running = flags.allocs === true ? await countRunningAllocs(client, nodes) : undefined;
    io.writeOut(`${nodeTable(nodes, { isVerbose: flags.verbose === true, withOs: flags.os === true, running })}\n`);
    if (nextToken !== undefined) {
      io.writeOut(`\nResults have been paginated. To get the next page run:\n\n${nextPage(flags, nextToken)}\n`);
    }
  }
  return 0;
}

/** Number of running allocations by node. */
async function countRunningAllocs(
  client: ApiClient,
  nodes: readonly NodeListStub[],
): Promise<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>();
  for (const { ID } of nodes) {
    const allocs = await fetchNodeAllocs(client, ID);
    counts.set(ID, allocs.filter(isRunning).length);
  }
  return counts;
}

const isRunning = ({ ClientStatus }: Allocation): boolean => ClientStatus === 'running';

const fetchNodeAllocs = (client: ApiClient, id: string): Promise<readonly Allocation[]> =>
  withErrorPrefix(
    'Error querying node allocations: ',
    async () => (await client.get('/v1/node/{id}/allocations', { id })) ?? [],
  );

const fetchVolumes = async (client: ApiClient, id: string): Promise<readonly CSIVolumeListStub[]> =>
  (await unlessDenied(listCsiVolumes(client, { namespace: '*', node_id: id }))) ?? [];

/** Number of concurrent requests for the usage of allocations. */
const CONCURRENCY = 8;

/** Resource usage of each allocation. Failed requests are left out, and their number is printed to standard error. */
async function fetchUsages(
  client: ApiClient,
  allocs: readonly Allocation[],
  io: CliIo,
): Promise<readonly AllocResourceUsage[]> {
  // A request fails if the allocation has just ended, or the token has fewer permissions in its namespace.
  const replies = await mapLimit(allocs, CONCURRENCY, (alloc) => fetchAllocUsage(client, alloc).catch(() => undefined));
  const uses = replies.filter((reply) => reply !== undefined);
  const missed = allocs.length - uses.length;
  if (missed > 0) io.writeError(`Couldn't retrieve stats of ${missed} of ${allocs.length} running allocations\n`);
  return uses;
}

/** The command that shows the next page. */
function nextPage(flags: Flags, token: string): string {
  const given = [
    ...(flags.verbose === true ? ['-verbose'] : []),
    ...(flags.allocs === true ? ['-allocs'] : []),
    ...(flags.os === true ? ['-os'] : []),
    ...(flags.filter === undefined ? [] : [`-filter=${shellWord(flags.filter)}`]),
    ...(flags['per-page'] === undefined ? [] : [`-per-page=${flags['per-page']}`]),
  ];
  return ['steppe node status', ...given, `-page-token=${token}`].join(' ');
}

async function show(client: ApiClient, id: string, flags: Flags, io: CliIo): Promise<number> {
  try {
    const stub = await findNode(client, id, { isVerbose: flags.verbose === true });
    if (typeof stub === 'string') {
      io.writeError(stub);
      return 1;
    }
    if (flags.quiet === true) {
      io.writeOut(`${stub.ID}\n`);
      return 0;
    }
    await openUiIfRequested({ flags, io }, 'clients', stub.ID);
    const node = await client.get('/v1/node/{id}', { id: stub.ID });
    const isVerbose = flags.verbose === true;
    const isShort = flags.short === true;
    const other = formatted(flags, node);
    if (other !== undefined) {
      io.writeOut(other);
      return 0;
    }
    const allocs = await fetchNodeAllocs(client, stub.ID);
    const running = allocs.filter(isRunning);
    const uses = isShort ? [] : await fetchUsages(client, running, io);
    const usage = isShort ? undefined : await retrieveStats(client.get('/v1/client/stats', { node_id: stub.ID }), io);
    const volumeIds = running.flatMap(volumeRequestsOf).map((each) => each.id);
    const volumes = isVerbose && volumeIds.length > 0 ? await fetchVolumes(client, stub.ID) : [];
    const parts = [nodeDetails(node, { isVerbose, isShort, uptime: usage?.Uptime, volumeIds, volumes })];
    if (!isShort) parts.push(nodeResources(node, { running, uses }));
    if (usage !== undefined) {
      const cpuShares = node.NodeResources?.Cpu?.CpuShares ?? 0;
      parts.push(nodeUsage(usage, { cpuShares, withStats: flags.stats === true }));
    }
    parts.push(section('Allocations', allocTable(allocs, { isVerbose, nowMs: Date.now(), of: 'node' })));
    if (isVerbose) parts.push(nodeProperties(node));
    io.writeOut(`${parts.join('\n\n')}\n`);
    return 0;
  } catch (error) {
    throw new Error(`Error querying node info: ${errorMessage(error)}`, { cause: error });
  }
}
