import type { CSISnapshot } from '@steppe/api';
import { unlessDenied } from '@steppe/api/internal';
import type { FlagTable } from '@steppe/values';
import { formatBytes, oneLine, withErrorPrefix } from '@steppe/values/internal';
import { formatColumns } from '../format/columns.js';
import { formatTime } from '../format/time.js';
import { findPluginId } from '../plugin/plugin-lookup.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { flagPairs } from '../shared/flag-pairs.js';
import { inNamespace } from '../shared/in-namespace.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { nextPage, PAGE_FLAGS } from '../shared/pagination.js';
import { SECRET_FLAG, secretsHeader } from './secret-flag.js';
import { findVolume } from './volume-lookup.js';

const PATH = '/v1/volumes/snapshot';
const PAGE_SIZE = 30;

const TABLE_FLAGS = {
  ...CLIENT_FLAGS,
  ...SECRET_FLAG,
  verbose: { kind: 'bool', usage: 'accepted for compatibility: IDs are always shown in full' },
} as const satisfies FlagTable;

export const snapshotCreate = defineCommand({
  flags: {
    ...TABLE_FLAGS,
    parameter: { kind: 'strings', usage: 'parameter for the CSI plugin, as key=value; may be repeated' },
  },
  takes: '<volume id or prefix> <snapshot name>',
  help: 'Creates a snapshot of a CSI volume in its storage system.',
  run: async ({ flags, args: [given = '', Name = ''], io }) => {
    if (given === '' || Name === '') throw new UsageError('This command takes two arguments: <vol id> <snapshot name>');
    const maps = { Secrets: flagPairs('secret', flags.secret), Parameters: flagPairs('parameter', flags.parameter) };
    const client = createCommandClient({ flags, io });
    const { Snapshots } = await withErrorPrefix('Error snapshotting volume: ', async () => {
      const volume = await unlessDenied(findVolume(client, given, 'csi'));
      const snapshot = { SourceVolumeID: volume?.id ?? given, Name, ...maps };
      return client.put(PATH, inNamespace(volume?.namespace), { Snapshots: [snapshot] });
    });
    io.writeOut(`${snapshotTable(Snapshots ?? [])}\n`);
    return 0;
  },
});

export const snapshotList = defineCommand({
  flags: {
    ...TABLE_FLAGS,
    ...OUTPUT_FLAGS,
    plugin: { kind: 'string', value: 'plugin', usage: 'ID or prefix of the plugin; needed if there are several' },
    'per-page': { kind: 'int', usage: `number of snapshots per page; default ${PAGE_SIZE}` },
    'page-token': PAGE_FLAGS['page-token'],
  },
  takes: '',
  help: 'Lists the snapshots that a CSI plugin reports.',
  run: async ({ flags, io }) => {
    const { plugin = '', 'per-page': size = PAGE_SIZE, 'page-token': token } = flags;
    const secrets = secretsHeader(flags);
    const client = createCommandClient({ flags, io });
    const reply = await withErrorPrefix('Error listing snapshots: ', async () => {
      const id = (await unlessDenied(findPluginId(client, plugin))) ?? plugin;
      return client.get(PATH, { plugin_id: id, per_page: size, next_token: token }, secrets);
    });
    const more = nextPage(reply.NextToken ? { nextToken: oneLine(reply.NextToken) } : {}, 'snapshots');
    io.writeOut(formatted(flags, reply) ?? `${snapshotTable(reply.Snapshots ?? [])}${more}\n`);
    return 0;
  },
});

export const snapshotDelete = defineCommand({
  flags: { ...CLIENT_FLAGS, ...SECRET_FLAG },
  takes: '<plugin id> <snapshot id>',
  help: 'Deletes a snapshot from its storage system. Needs both IDs in full.',
  run: async ({ flags, args: [plugin = '', id = ''], io }) => {
    if (plugin === '' || id === '') throw new UsageError('This command takes two arguments: <plugin id> <snapshot id>');
    const secrets = secretsHeader(flags);
    await withErrorPrefix('Error deleting snapshot: ', () =>
      createCommandClient({ flags, io }).delete(PATH, { plugin_id: plugin, snapshot_id: id }, undefined, secrets),
    );
    return 0;
  },
});

const NS_PER_SECOND = 1e9;

function snapshotTable(snapshots: readonly CSISnapshot[]): string {
  if (snapshots.length === 0) return 'No snapshots';
  const rows = snapshots
    .toSorted((a, b) => b.CreateTime - a.CreateTime)
    .map(({ ID, ExternalSourceVolumeID, SizeBytes, CreateTime, IsReady }) => [
      ID,
      ExternalSourceVolumeID,
      formatBytes(SizeBytes),
      formatTime(CreateTime * NS_PER_SECOND),
      `${IsReady}`,
    ]);
  return formatColumns([['Snapshot ID', 'Volume ID', 'Size', 'Create Time', 'Ready?'], ...rows]);
}
