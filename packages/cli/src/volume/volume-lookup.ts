import type { ApiClient, CSIVolumeListStub, HostVolumeStub } from '@steppe/api';
import { unlessDenied } from '@steppe/api/internal';
import { isUuid } from '@steppe/domain';
import { goQuote } from '@steppe/values';
import { orNone } from '../format/cells.js';
import { formatTable } from '../format/columns.js';
import { UsageError } from '../shared/command.js';
import { evenPrefix, requireById } from '../shared/id-lookup.js';

type VolumeType = 'host' | 'csi';
type Query = Readonly<Partial<Record<'namespace' | 'prefix' | 'node_id' | 'node_pool', string | undefined>>>;

export const SHORT_ID = 8;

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
  return formatTable(['ID', 'Name', 'Namespace', 'Plugin ID', 'Node ID', 'Node Pool', 'State'], rows);
}

export const csiVolumeTable = (volumes: readonly CSIVolumeListStub[]): string =>
  formatTable(
    ['ID', 'Name', 'Namespace', 'Plugin ID', 'Schedulable', 'Access Mode'],
    volumes.map((each) =>
      [each.ID, each.Name, each.Namespace, each.PluginID, `${each.Schedulable}`, each.AccessMode].map(orNone),
    ),
  );

/** The value of `-type`. @throws UsageError */
export function volumeType(type: string | undefined): VolumeType | undefined {
  if (type === undefined || type === 'host' || type === 'csi') return type;
  throw new UsageError(`No such volume type ${goQuote(type)}`);
}

/** Whether a text is a UUID, or a prefix of one that servers accept. */
export const canBeHostId = (text: string): boolean =>
  text.length > 1 && isUuid(text.toLowerCase() + '00000000-0000-0000-0000-000000000000'.slice(text.length));

const listHostVolumes = (client: ApiClient, query: Query): Promise<readonly HostVolumeStub[]> =>
  client.get('/v1/volumes', { ...query, type: 'host' });

export const listCsiVolumes = (client: ApiClient, query: Query): Promise<readonly CSIVolumeListStub[]> =>
  client.get('/v1/volumes?type=csi', query);

/** Lists each type that has a query. Of two, the token needs to be allowed only one. */
export async function listVolumes(
  client: ApiClient,
  queries: Readonly<Record<VolumeType, Query | undefined>>,
): Promise<{
  readonly host: readonly HostVolumeStub[] | undefined;
  readonly csi: readonly CSIVolumeListStub[] | undefined;
}> {
  if (queries.host === undefined)
    return { host: undefined, csi: queries.csi && (await listCsiVolumes(client, queries.csi)) };
  const csi = queries.csi && (await unlessDenied(listCsiVolumes(client, queries.csi)));
  const host = listHostVolumes(client, queries.host);
  return { host: await (csi === undefined ? host : unlessDenied(host)), csi };
}

/** Finds the volume with an ID, or else the only one with that prefix. @throws an `Error` without a single match */
export async function findVolume(
  client: ApiClient,
  prefix: string,
  type: VolumeType | undefined,
): Promise<{ readonly type: VolumeType; readonly id: string; readonly namespace: string }> {
  const { host = [], csi = [] } = await listVolumes(client, {
    host: type !== 'csi' && canBeHostId(prefix) ? { ...client.anyNamespace, prefix: evenPrefix(prefix) } : undefined,
    csi: type === 'host' ? undefined : { prefix },
  });
  const isExact = csi.some(({ ID }) => ID === prefix);
  const ofCsi = csi.filter(({ ID }) => (isExact ? ID === prefix : ID.startsWith(prefix)));
  const ofHost = host.filter(({ ID }) => !isExact && ID.startsWith(prefix.toLowerCase()));
  const [match, ...others] = [...ofHost, ...ofCsi];
  if (match === undefined) throw new Error(`No volume(s) with prefix or id ${goQuote(prefix)} found`);
  if (others.length === 0) return { type: ofCsi.length > 0 ? 'csi' : 'host', id: match.ID, namespace: match.Namespace };
  const tables = [volumeTable(ofHost, { isVerbose: true }), csiVolumeTable(ofCsi)].filter((table) => table !== '');
  throw new Error(['Prefix matched multiple volumes', ...tables].join('\n\n'));
}

/** Full ID and namespace of a host volume. A full ID is not looked up, because the caller may not be allowed to list volumes. */
export async function resolveVolumeKey(
  client: ApiClient,
  id: string,
): Promise<{ readonly id: string; readonly namespace?: string }> {
  if (isUuid(id)) return { id };
  const { ID, Namespace } = await requireById(id, {
    list: (prefix) => listHostVolumes(client, { ...client.anyNamespace, prefix }),
    one: 'volume',
    many: 'volumes',
    table: (volumes) => volumeTable(volumes, { isVerbose: true }),
  });
  return { id: ID, namespace: Namespace };
}
