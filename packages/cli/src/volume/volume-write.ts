import type { ApiClient } from '@steppe/api';
import { CSI_VOLUME_SPEC_WIRE, type CsiVolumeSpec } from '@steppe/domain/csi/internal';
import { goQuote, type FlagTable, type FlagValues } from '@steppe/values';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { untilReady } from '#workstation';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError, type Command } from '../shared/command.js';
import { inNamespace } from '../shared/in-namespace.js';
import { requireArgument } from '../shared/require-argument.js';
import type { NamedBody } from '../shared/spec-file.js';
import { readVolumeFile } from './volume-file.js';
import { resolveVolumeKey } from './volume-lookup.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  json: { kind: 'bool', usage: 'treat the file as JSON' },
  detach: { kind: 'bool', usage: 'do not wait for a host volume to become ready' },
  id: { kind: 'string', usage: 'change the host volume with this ID or prefix' },
  verbose: { kind: 'bool', usage: 'accepted for compatibility: IDs are always shown in full' },
} as const satisfies FlagTable;

interface Write {
  readonly isCreate: boolean;
  readonly client: ApiClient;
  readonly flags: FlagValues<typeof FLAGS>;
  readonly io: CliIo;
}

const writeCommand = (what: 'creating' | 'registering', help: string): Command =>
  defineCommand({
    flags: FLAGS,
    takes: '<file, or ->',
    help,
    run: async ({ flags, args, io }) => {
      const { type, volume } = await readVolumeFile(requireArgument(args, '<path>'), io, {
        isJson: flags.json === true,
      });
      if (type === 'csi' && flags.id !== undefined) {
        throw new UsageError('-id is for host volumes; a CSI volume has its ID in its file');
      }
      const write = { isCreate: what === 'creating', client: createCommandClient({ flags, io }), flags, io };
      await withErrorPrefix(`Error ${what} volume: `, () =>
        type === 'csi' ? writeCsiVolume(volume, write) : writeHostVolume(volume, write),
      );
      return 0;
    },
  });

export const volumeCreate = writeCommand(
  'creating',
  'Creates a host volume on a node, or a CSI volume in its storage system, from an HCL or JSON file.',
);
export const volumeRegister = writeCommand(
  'registering',
  'Registers an existing directory of a node, or an existing CSI volume, from an HCL or JSON file.',
);

async function writeCsiVolume(volume: CsiVolumeSpec, { isCreate, client, io }: Write): Promise<void> {
  const { id, namespace } = volume;
  const { Volumes, Warnings } = await client.put(
    isCreate ? '/v1/volume/csi/{id}/create' : '/v1/volume/csi/{id}',
    { id, ...inNamespace(namespace || undefined) },
    { Volumes: [CSI_VOLUME_SPEC_WIRE.encode(volume)] },
  );
  const [stored] = Volumes ?? [];
  // A volume that already existed is not empty.
  const verb = stored?.CreateIndex === stored?.ModifyIndex ? 'Created' : 'Updated';
  const done = isCreate
    ? `${verb} external volume ${stored?.ExternalID} with ID ${id}`
    : `Volume ${goQuote(id)} registered`;
  io.writeOut(`${oneLine(done)}\n`);
  printWarnings(Warnings, io);
}

async function writeHostVolume(given: NamedBody, { isCreate, client, flags, io }: Write): Promise<void> {
  const known = flags.id === undefined ? {} : { ID: (await resolveVolumeKey(client, flags.id)).id };
  const { Volume: volume, Warnings } = await client.put(
    isCreate ? '/v1/volume/host/create' : '/v1/volume/host/register',
    {},
    { Volume: { ...given, ...known } },
  );
  io.writeOut(`${isCreate ? 'Created' : 'Registered'} host volume ${oneLine(volume.Name)} with ID ${volume.ID}\n`);
  printWarnings(Warnings, io);
  if (flags.detach !== true) await untilReady(client, volume);
}

/** Servers send a count, followed by a list. */
function printWarnings(text: string | undefined, io: CliIo): void {
  const warnings = (text ?? '').replace(/^\d+ warnings?:\n/, '').split('\n* ');
  for (const warning of warnings) if (warning !== '') io.writeError(`Warning: ${oneLine(warning.trim())}\n`);
}
