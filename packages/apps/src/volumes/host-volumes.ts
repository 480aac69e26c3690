// Finds host volumes of any kind, and creates their successors on other nodes.
import type { ApiClient, Constraint, HostVolume, HostVolumeStub, NodeListStub } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { ORIGIN_PARAMETER } from '@steppe/domain/internal';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';

/** The user of sandboxed tasks. */
export const NOBODY = '65534';
const ACCESS_MODES = ['reader-only', 'writer', 'single-writer', 'multi-writer'] as const;

export interface VolumeAddress {
  readonly name: string;
  readonly nodeId: string;
  /** The ID and the namespace are empty for a volume in the configuration of its node. */
  readonly id: string;
  readonly namespace: string;
}

export interface KnownVolume extends VolumeAddress {
  /** The ID of the first volume in the line that this one continues. A configured volume has the ID of its node. */
  readonly origin: string;
  /** Whether the volume has the parameter `backup = "false"`. */
  readonly optsOut: boolean;
}

export const addressOf = ({ Name, NodeID, ID, Namespace }: HostVolumeStub): VolumeAddress => ({
  name: Name,
  nodeId: NodeID,
  id: ID,
  namespace: Namespace,
});

export const describeVolume = ({ name, namespace }: Pick<VolumeAddress, 'name' | 'namespace'>): string =>
  oneLine(namespace === '' ? `the configured volume ${name}` : `the volume ${name} in ${namespace}`);

function knownOf(volume: HostVolume): KnownVolume {
  const { [ORIGIN_PARAMETER]: origin, backup } = volume.Parameters ?? {};
  return { ...addressOf(volume), origin: origin?.slice(0, volume.ID.length) || volume.ID, optsOut: backup === 'false' };
}

/** Lists dynamic volumes, oldest first. They are read one at a time, because teams choose the size of their parameters. */
export async function listDynamicVolumes(
  client: ApiClient,
  namespace: string,
  isWanted: (volume: VolumeAddress) => boolean = () => true,
): Promise<readonly KnownVolume[]> {
  const volumes: KnownVolume[] = [];
  const stubs = (await client.get('/v1/volumes', { type: 'host', namespace })).filter((each) =>
    isWanted(addressOf(each)),
  );
  for (const { ID: id, Namespace } of stubs.toSorted((a, b) => a.CreateIndex - b.CreateIndex)) {
    const volume = await unlessMissing(client.get('/v1/volume/host/{id}', { id, namespace: Namespace }));
    if (volume !== undefined) volumes.push(knownOf(volume));
  }
  return volumes;
}

export const configuredVolume = (name: string, nodeId: string): KnownVolume => ({
  name,
  nodeId,
  id: '',
  namespace: '',
  origin: nodeId,
  optsOut: false,
});

/** Lists the volumes that a node offers from its configuration, each with whether it is read-only. */
export const configuredVolumesOf = ({
  ID: nodeId,
  HostVolumes,
}: Pick<NodeListStub, 'ID' | 'HostVolumes'>): readonly (KnownVolume & { readonly isReadOnly: boolean })[] =>
  Object.entries(HostVolumes ?? {}).flatMap(([name, { ID, ReadOnly: isReadOnly }]) =>
    ID ? [] : [{ ...configuredVolume(name, nodeId), isReadOnly }],
  );

/** What a new volume continues. */
export type Predecessor = Pick<KnownVolume, 'name' | 'namespace' | 'origin'> & Partial<Pick<KnownVolume, 'id'>>;

/**
 * Creates an empty, held volume that takes the place of another. An interrupted command finds it again, because it has
 * the same origin.
 */
export async function createSuccessor(
  client: ApiClient,
  { name, namespace, origin, id = '' }: Predecessor,
  nodeId: string,
  Constraints: readonly Constraint[] = [],
): Promise<KnownVolume> {
  const old = id === '' ? undefined : await unlessMissing(client.get('/v1/volume/host/{id}', { id, namespace }));
  const Volume = {
    Name: name,
    Namespace: namespace,
    NodeID: nodeId,
    PluginID: 'mkdir',
    Constraints,
    RequestedCapabilities:
      old?.RequestedCapabilities ??
      ACCESS_MODES.map((mode) => ({ AccessMode: `single-node-${mode}`, AttachmentMode: 'file-system' }) as const),
    Parameters: {
      ...(old?.PluginID === 'mkdir' ? old.Parameters : { uid: NOBODY, gid: NOBODY }),
      [ORIGIN_PARAMETER]: origin,
    },
  };
  const created = await withErrorPrefix(`Error creating ${describeVolume({ name, namespace })}: `, () =>
    client.put('/v1/volume/host/create', { namespace }, { Volume }),
  );
  return knownOf(created.Volume);
}
