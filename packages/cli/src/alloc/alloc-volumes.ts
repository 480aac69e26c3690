import type { Allocation, ApiClient, CSIVolume } from '@steppe/api';
import { unlessDenied } from '@steppe/api/internal';
import { volumeName } from '@steppe/domain/internal';
import { orNone } from '../format/cells.js';
import { tableSection } from '../format/section.js';
import { inNamespace } from '../shared/in-namespace.js';
import { mountOptionsText } from '../volume/volume-details.js';

/** By ID; without those that are gone, or that the token cannot read. */
export type CsiVolumes = ReadonlyMap<string, CSIVolume>;

const groupOf = ({ Job, TaskGroup }: Allocation) => Job?.TaskGroups?.find(({ Name }) => Name === TaskGroup);

/** The CSI volumes of an allocation, with their names in the group and their IDs. */
export const volumeRequestsOf = (alloc: Allocation) =>
  Object.entries(groupOf(alloc)?.Volumes ?? {})
    .filter(([, { Type }]) => Type === 'csi')
    .map(([name, request]) => {
      const id = volumeName({ source: request.Source, perAlloc: request.PerAlloc }, { name: alloc.Name });
      return { name, id, request };
    });

export async function fetchCsiVolumes(client: ApiClient, alloc: Allocation): Promise<CsiVolumes> {
  const volumes = new Map<string, CSIVolume>();
  for (const { id } of volumeRequestsOf(alloc)) {
    const volume = await unlessDenied(client.get('/v1/volume/csi/{id}', { id, ...inNamespace(alloc.Namespace) }));
    if (volume !== undefined) volumes.set(id, volume);
  }
  return volumes;
}

/** The CSI volumes that a task mounts, if any. @param volumes - for the verbose form */
export function csiVolumeSection(alloc: Allocation, task: string, volumes: CsiVolumes | undefined): readonly string[] {
  const mounts = groupOf(alloc)?.Tasks?.find(({ Name }) => Name === task)?.VolumeMounts ?? [];
  const rows = mounts.flatMap((mount) =>
    volumeRequestsOf(alloc)
      .filter(({ name }) => name === mount.Volume)
      .map(({ name, id, request }) => {
        const readOnly = `${mount.ReadOnly || request.ReadOnly}`;
        if (volumes === undefined) return [id, readOnly];
        const { PluginID = '', Provider = '', Schedulable = '', MountOptions } = volumes.get(id) ?? {};
        const options = mountOptionsText(MountOptions, request.MountOptions);
        return [name, id, PluginID, Provider, `${Schedulable}`, readOnly, options].map(orNone);
      }),
  );
  const verbose = ['Name', 'ID', 'Plugin', 'Provider', 'Schedulable', 'Read Only', 'Mount Options'];
  return tableSection('CSI Volumes:', volumes === undefined ? ['ID', 'Read Only'] : verbose, rows);
}
