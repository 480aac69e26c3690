import type { ApiClient, HostVolumeStub } from '@steppe/api';
import { isUuid } from '@steppe/domain';
import { formatColumns } from '../format/columns.js';
import { requireById } from '../shared/id-lookup.js';

const SHORT_ID = 8;

/** Shortens IDs unless the output is verbose. */
export const idFormatter =
  (isVerbose: boolean) =>
  (id: string): string =>
    isVerbose ? id : id.slice(0, SHORT_ID);

export function volumeTable(
  volumes: readonly HostVolumeStub[],
  { isVerbose }: { readonly isVerbose: boolean },
): string {
  const shown = idFormatter(isVerbose);
  const rows = volumes.map(({ ID, Name, Namespace, PluginID, NodeID, NodePool, State }) => [
    shown(ID),
    Name,
    Namespace,
    PluginID,
    shown(NodeID),
    NodePool,
    State,
  ]);
  return formatColumns([['ID', 'Name', 'Namespace', 'Plugin ID', 'Node ID', 'Node Pool', 'State'], ...rows]);
}

/** Finds the only volume with an ID or prefix. @throws an `Error` without a single match */
export const findVolume = (client: ApiClient, prefix: string): Promise<HostVolumeStub> =>
  requireById(prefix, {
    list: (start) => client.get('/v1/volumes', { ...client.anyNamespace, type: 'host', prefix: start }),
    one: 'volume',
    many: 'volumes',
    table: (volumes) => volumeTable(volumes, { isVerbose: true }),
  });

/** Full ID and namespace of a volume. A full ID is not looked up, because the caller may not be allowed to list volumes. */
export async function resolveVolumeKey(
  client: ApiClient,
  id: string,
): Promise<{ readonly id: string; readonly namespace?: string }> {
  if (isUuid(id)) return { id };
  const { ID, Namespace } = await findVolume(client, id);
  return { id: ID, namespace: Namespace };
}
