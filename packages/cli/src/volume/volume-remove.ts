import type { ApiClient } from '@steppe/api';
import { unlessDenied } from '@steppe/api/internal';
import { isUuid } from '@steppe/domain';
import { goQuote } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { resolveNodeId } from '../node/node-lookup.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { confirm } from '../shared/confirm.js';
import { requireArgument } from '../shared/require-argument.js';
import { SECRET_FLAG, secretsHeader } from './secret-flag.js';
import { canBeHostId, listCsiVolumes, resolveVolumeKey, SHORT_ID, volumeType } from './volume-lookup.js';

// People choose the IDs of CSI volumes, so these commands take no prefix: repeated for `db`, they would hit `db-backup`.

export const volumeDelete = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...SECRET_FLAG,
    force: { kind: 'bool', usage: 'deregister a host volume even if its node is gone' },
    type: {
      kind: 'string',
      oneOf: ['host', 'csi'],
      usage: 'type of the volume: host or csi; by default its ID decides',
    },
  },
  takes: '<volume id>',
  help: 'Deletes a volume with its content. No allocation may use it. A CSI volume needs its whole ID; for a host volume, a prefix is enough.',
  run: async ({ flags, args, io }) => {
    const given = requireArgument(args, '<vol id>');
    const [named, secrets] = [volumeType(flags.type), secretsHeader(flags)];
    const client = createCommandClient({ flags, io });
    const id = await withErrorPrefix('Error deleting volume: ', async () => {
      if ((named ?? (await detectType(client, given))) === 'csi') {
        if (flags.force === true) throw new Error('-force is for host volumes');
        await client.delete('/v1/volume/csi/{id}/delete', { id: given }, undefined, secrets);
        return given;
      }
      if (secrets.headers !== undefined) throw new Error('-secret is for CSI volumes');
      const volume = await resolveVolumeKey(client, given);
      await client.delete('/v1/volume/host/{id}', { ...volume, ...(flags.force === true ? { force: true } : {}) });
      return volume.id;
    });
    io.writeOut(`Successfully deleted volume ${goQuote(id)}!\n`);
    return 0;
  },
});

/** A name such as `db` is also the prefix of a UUID, so where CSI is in use, a short one never selects a host volume. */
async function detectType(client: ApiClient, id: string): Promise<'host' | 'csi'> {
  if (!canBeHostId(id)) return 'csi';
  const volumes = (await unlessDenied(listCsiVolumes(client, { namespace: '*' }))) ?? [];
  if (volumes.some(({ ID }) => ID === id)) return 'csi';
  if (id.length >= SHORT_ID) return 'host';
  const plugins = (await unlessDenied(client.get('/v1/plugins', { type: 'csi' }))) ?? [];
  if (volumes.length + plugins.length === 0) return 'host';
  throw new Error(
    `found no CSI volume with the ID ${goQuote(id)}. If that is the prefix of a host volume, add -type=host`,
  );
}

export const volumeDeregister = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    force: { kind: 'bool', usage: 'also if it cannot be detached from a node; it then stays attached' },
  },
  takes: '<volume id>',
  help: 'Removes an unused CSI volume from the region, and keeps its data in the storage system. Needs its whole ID.',
  run: async ({ flags, args, io }) => {
    const id = requireArgument(args, '<id>');
    const force = flags.force === true;
    if (force && !(await confirm(io, `Are you sure you want to force deregister volume ${goQuote(id)}?`))) return 0;
    await withErrorPrefix('Error deregistering volume: ', () =>
      createCommandClient({ flags, io }).delete('/v1/volume/csi/{id}', { id, force }),
    );
    io.writeOut(`Successfully deregistered volume ${goQuote(id)}!\n`);
    return 0;
  },
});

export const volumeDetach = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    force: {
      kind: 'bool',
      usage: 'also from an unreachable node whose stopped task may still write; switch that off first',
    },
  },
  takes: '<volume id> <node id or prefix>',
  help: 'Detaches a CSI volume from a node that no longer uses it, or says what prevents that. Servers do this by themselves for the attachments that they know of. Needs the whole ID of the volume.',
  run: async ({ flags, args: [id = '', given = ''], io }) => {
    if (id === '' || given === '') throw new UsageError('This command takes two arguments: <vol id> <node id>');
    const client = createCommandClient({ flags, io });
    await withErrorPrefix('Error detaching volume: ', async () =>
      client.delete('/v1/volume/csi/{id}/detach', {
        id,
        node: await resolveAttachedNode(client, id, given),
        ...(flags.force === true && { force: true }),
      }),
    );
    return 0;
  },
});

/** An attachment can outlive the record of its node. */
async function resolveAttachedNode(client: ApiClient, id: string, given: string): Promise<string> {
  if (isUuid(given)) return given;
  const { Attachments } = await client.get('/v1/volume/csi/{id}', { id });
  const [match, ...others] = (Attachments ?? []).filter(
    ({ NodeID, NodeName }) => NodeName === given || (given.length >= SHORT_ID && NodeID.startsWith(given)),
  );
  return match !== undefined && others.length === 0 ? match.NodeID : resolveNodeId(client, given);
}
