import type { ApiClient } from '@steppe/api';
import { unlessDenied } from '@steppe/api/internal';
import { errorMessage, goQuote, type FlagTable, type FlagValues } from '@steppe/values';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { orNone } from '../format/cells.js';
import { formatColumns } from '../format/columns.js';
import { section } from '../format/section.js';
import { resolveNodeId } from '../node/node-lookup.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { csiVolumeDetails, hostVolumeDetails, pendingAttachments } from './volume-details.js';
import { csiVolumeTable, findVolume, listVolumes, volumeTable, volumeType } from './volume-lookup.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  type: { kind: 'string', oneOf: ['host', 'csi'], usage: 'only volumes of this type: host or csi' },
  node: { kind: 'string', value: 'node id or prefix', usage: 'list only volumes of this node' },
  'node-pool': { kind: 'string', value: 'node pool', usage: 'list only host volumes of nodes in this pool' },
  short: { kind: 'bool', usage: 'omit the allocations of a volume' },
  verbose: { kind: 'bool', usage: 'show full IDs; in the list, also the volumes that CSI plugins report' },
} as const satisfies FlagTable;
type Flags = FlagValues<typeof FLAGS>;

export const volumeStatus = defineCommand({
  flags: FLAGS,
  takes: '[<volume id or prefix>]',
  help: 'Lists volumes, or shows one and the allocations that use it. Also shows why a CSI volume is not yet attached or detached.',
  run: async ({ flags, args: [given], io }) => {
    const client = createCommandClient({ flags, io });
    if (given === undefined) await printList(client, flags, io);
    else io.writeOut(await describeVolume(client, given, flags));
    return 0;
  },
});

async function describeVolume(client: ApiClient, given: string, flags: Flags): Promise<string> {
  const named = volumeType(flags.type);
  const { type, ...key } = await withErrorPrefix('Error querying volumes: ', () => findVolume(client, given, named));
  const shown = { isVerbose: flags.verbose === true, isShort: flags.short === true };
  const failure = 'Error querying volume: ';
  if (type === 'csi') {
    const volume = await withErrorPrefix(failure, () => client.get('/v1/volume/csi/{id}', key));
    return formatted(flags, volume) ?? `${csiVolumeDetails(volume, shown)}\n`;
  }
  const volume = await withErrorPrefix(failure, () => client.get('/v1/volume/host/{id}', key));
  return formatted(flags, volume) ?? `${hostVolumeDetails(volume, shown)}\n`;
}

async function printList(client: ApiClient, flags: Flags, io: CliIo): Promise<void> {
  const { node, 'node-pool': pool, verbose: isVerbose = false } = flags;
  const type = volumeType(flags.type) ?? (pool === undefined ? undefined : 'host');
  if (type === 'csi' && pool !== undefined) throw new UsageError('-node-pool is for host volumes');
  const { host, csi } = await withErrorPrefix('Error querying volumes: ', async () => {
    const query = { node_id: node && (await resolveNodeId(client, node)), node_pool: pool };
    return listVolumes(client, { host: type === 'csi' ? undefined : query, csi: type === 'host' ? undefined : query });
  });
  const data = formatted(flags, [...(host ?? []), ...(csi ?? [])]);
  if (data !== undefined) return io.writeOut(data);
  const print = (title: string, table: string, none: string): void => {
    io.writeOut(`${section(title, table)}\n`);
    if (table === '') io.writeError(`${none}\n`);
  };
  if (host !== undefined) print('Dynamic Host Volumes', volumeTable(host, { isVerbose }), 'No dynamic host volumes');
  // Scripts read the table of host volumes to the end of the output.
  if (csi === undefined || (host !== undefined && csi.length === 0)) return;
  if (host !== undefined) io.writeOut('\n');
  const tables = [csiVolumeTable(csi), ...pendingAttachments(csi, isVerbose)];
  print('Container Storage Interface', tables.join('\n\n'), 'No CSI volumes');
  if (isVerbose && node === undefined) await printExternalVolumes(client, io);
}

async function printExternalVolumes(client: ApiClient, io: CliIo): Promise<void> {
  for (const { ID: id } of (await unlessDenied(client.get('/v1/plugins', { type: 'csi' }))) ?? []) {
    try {
      const { Controllers } = await client.get('/v1/plugin/csi/{id}', { id });
      if (!Object.values(Controllers ?? {}).some((each) => each.ControllerInfo?.SupportsListVolumes)) continue;
      const rows = await fetchExternalRows(client, id);
      if (rows.length > 0) io.writeOut(`\n${formatColumns([['External ID', 'Condition', 'Nodes'], ...rows])}\n`);
    } catch (error) {
      io.writeError(`Warning: cannot list the volumes of plugin ${goQuote(id)}: ${oneLine(errorMessage(error))}\n`);
    }
  }
}

const PAGE_SIZE = 100;
/** The plugin supplies the tokens, and might never end its list. */
const MAX_PAGES = 500;

async function fetchExternalRows(client: ApiClient, pluginId: string): Promise<readonly (readonly string[])[]> {
  const rows: string[][] = [];
  let token = '';
  for (let pages = 0; pages < MAX_PAGES; pages += 1) {
    const page = await client.get('/v1/volumes/external', {
      plugin_id: pluginId,
      per_page: PAGE_SIZE,
      next_token: token,
    });
    for (const { ExternalID, IsAbnormal, Status, PublishedExternalNodeIDs: nodes } of page.Volumes ?? []) {
      rows.push([ExternalID, IsAbnormal ? `Abnormal (${Status})` : 'OK', orNone((nodes ?? []).join(','))]);
    }
    token = page.NextToken;
    if (token === '') return rows;
  }
  throw new Error(`its list has more than ${MAX_PAGES} pages`);
}
