import type { ApiClient, HostVolume } from '@steppe/api';
import { DYNAMIC_VOLUME_WIRE, parseVolumeHcl } from '@steppe/domain';
import { goQuote } from '@steppe/values';
import { orNone } from '../format/cells.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError, type Command } from '../shared/command.js';
import { oneLine } from '../format/control-characters.js';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { section } from '../format/section.js';
import { allocTable } from '../alloc/alloc-table.js';
import { resolveNodeId } from '../node/node-lookup.js';
import { withErrorPrefix } from '../shared/error-prefix.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { readNamed } from '../shared/spec-file.js';
import { findVolume, resolveVolumeKey, volumeTable } from './volume-lookup.js';

const VOLUME = '/v1/volume/host/{id}';

const writeCommand = (what: 'create' | 'register', help: string): Command =>
  defineCommand({
    flags: {
      ...CLIENT_FLAGS,
      json: { kind: 'bool', usage: 'treat the file as JSON' },
      detach: { kind: 'bool', usage: 'do not wait for the volume to become ready' },
      id: { kind: 'string', usage: 'change the volume with this ID or prefix' },
      verbose: { kind: 'bool', usage: 'accepted for compatibility: IDs are always shown in full' },
    },
    takes: '<file, or ->',
    help,
    run: async ({ flags, args, io }) => {
      const [file] = args;
      if (file === undefined) throw new UsageError('This command takes one argument: <path>');
      const parseHcl = (source: string) => {
        const { type, volume } = parseVolumeHcl(source);
        if (type !== 'host') throw new Error(`volumes of the type ${goQuote(type)} are not supported`);
        return DYNAMIC_VOLUME_WIRE.encode(volume);
      };
      const given = await readNamed(file, { isJson: flags.json === true, what: 'volume', parseHcl }, io);
      const client = createCommandClient({ flags, io });
      const { Volume: volume, Warnings } = await withErrorPrefix(
        `Error ${what === 'create' ? 'creating' : 'registering'} volume: `,
        async () => {
          const known = flags.id === undefined ? {} : { ID: (await resolveVolumeKey(client, flags.id)).id };
          return client.put(
            what === 'create' ? '/v1/volume/host/create' : '/v1/volume/host/register',
            {},
            { Volume: { ...given, ...known } },
          );
        },
      );
      const done = what === 'create' ? 'Created' : 'Registered';
      io.writeOut(`${done} host volume ${oneLine(volume.Name)} with ID ${volume.ID}\n`);
      if (Warnings) io.writeError(`Warning: ${oneLine(Warnings)}\n`);
      if (flags.detach !== true) await untilReady(client, volume);
      return 0;
    },
  });

export const volumeCreate = writeCommand('create', 'Creates a volume on a node, from an HCL or JSON file.');
export const volumeRegister = writeCommand(
  'register',
  'Registers an existing directory of a node as a volume, from an HCL or JSON file.',
);

/** Waits until the volume is no longer pending. */
async function untilReady(client: ApiClient, { ID, Namespace }: HostVolume): Promise<void> {
  for (let index: number | undefined; ; ) {
    const page = await client.page(VOLUME, {
      id: ID,
      namespace: Namespace,
      ...(index === undefined ? {} : { index, wait: '10s' }),
    });
    if (page.value.State !== 'pending') return;
    ({ index } = page);
  }
}

export const volumeDelete = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    force: { kind: 'bool', usage: 'deregister the volume even if its node is gone' },
    type: { kind: 'string', usage: 'type of the volume; only "host" is supported' },
  },
  takes: '<volume id or prefix>',
  help: 'Deletes a volume with its content. No allocation may use it.',
  run: async ({ flags, args, io }) => {
    const [given] = args;
    if (given === undefined) throw new UsageError('This command takes one argument: <vol id>');
    const force = flags.force === true ? { force: true } : {};
    const client = createCommandClient({ flags, io });
    const id = await withErrorPrefix('Error deleting volume: ', async () => {
      const volume = await resolveVolumeKey(client, given);
      await client.delete(VOLUME, { ...volume, ...force });
      return volume.id;
    });
    io.writeOut(`Successfully deleted volume ${goQuote(id)}!\n`);
    return 0;
  },
});

export const volumeStatus = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...OUTPUT_FLAGS,
    type: { kind: 'string', oneOf: ['host', 'csi'], usage: 'list only volumes of this type: host or csi' },
    node: { kind: 'string', value: 'node id or prefix', usage: 'list only volumes of this node' },
    'node-pool': { kind: 'string', value: 'node pool', usage: 'list only volumes of nodes in this pool' },
    short: { kind: 'bool', usage: 'omit the allocations of a volume' },
    verbose: { kind: 'bool', usage: 'show full IDs' },
  },
  takes: '[<volume id or prefix>]',
  help: 'Lists host volumes, or shows one and the allocations that use it.',
  run: async ({ flags, args, io }) => {
    const client = createCommandClient({ flags, io });
    const isVerbose = flags.verbose === true;
    const { type } = flags;
    if (type !== undefined && type !== 'host' && type !== 'csi') throw new UsageError(`No such volume type "${type}"`);
    const [given] = args;
    if (given === undefined || type === 'csi') {
      const volumes = await withErrorPrefix('Error querying volumes: ', async () => {
        const selected = {
          ...(flags.node === undefined ? {} : { node_id: await resolveNodeId(client, flags.node) }),
          ...(flags['node-pool'] === undefined ? {} : { node_pool: flags['node-pool'] }),
        };
        return client.get('/v1/volumes', { type: type ?? 'host', prefix: given ?? '', ...selected });
      });
      const [title, none] = type === 'csi' ? CSI : HOST;
      const table = section(title, volumes.length === 0 ? '' : volumeTable(volumes, { isVerbose }));
      const text = formatted(flags, volumes);
      io.writeOut(text ?? `${table}\n`);
      if (text === undefined && volumes.length === 0) io.writeError(`${none}\n`);
      return 0;
    }
    const first = await withErrorPrefix('Error querying volumes: ', () => findVolume(client, given));
    const volume = await withErrorPrefix('Error querying volume: ', () =>
      client.get(VOLUME, { id: first.ID, namespace: first.Namespace }),
    );
    io.writeOut(formatted(flags, volume) ?? `${details(volume, { isVerbose, isShort: flags.short === true })}\n`);
    return 0;
  },
});

/** Title of each list, and the message if it is empty. */
const HOST = ['Dynamic Host Volumes', 'No dynamic host volumes'] as const;
const CSI = ['Container Storage Interface', 'No CSI volumes'] as const;

interface DisplayOptions {
  readonly isVerbose: boolean;
  readonly isShort: boolean;
}

function details(volume: HostVolume, { isVerbose, isShort }: DisplayOptions): string {
  const capabilities = (volume.RequestedCapabilities ?? []).map((each) => [each.AccessMode, each.AttachmentMode]);
  const allocations = volume.Allocations ?? [];
  return [
    formatKeyValues([
      ['ID', volume.ID],
      ['Name', volume.Name],
      ['Namespace', volume.Namespace],
      ['Plugin ID', orNone(volume.PluginID)],
      ['Node ID', volume.NodeID],
      ['Node Pool', volume.NodePool],
      ['State', volume.State],
      ['Host Path', volume.HostPath],
    ]),
    section('Capabilities', formatColumns([['Access Mode', 'Attachment Mode'], ...capabilities])),
    ...(isShort
      ? []
      : [
          section(
            'Allocations',
            allocations.length === 0
              ? 'No allocations placed'
              : allocTable(allocations, { isVerbose, nowMs: Date.now() }),
          ),
        ]),
  ].join('\n\n');
}
