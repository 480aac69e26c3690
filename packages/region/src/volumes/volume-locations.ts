import type { DynamicVolume } from '@steppe/domain/internal';
import { isReady, quoted, unavailableState } from '@steppe/scheduler/internal';
import type { StateReader } from '@steppe/state';
import { FORMER_NODES, HOST_VOLUMES, NODES, VOLUME_CLAIMS } from '@steppe/state/internal';

/** A host volume, and the node that has it or had it last. */
export interface VolumeLocation {
  readonly name: string;
  /** Empty for a volume in a node's configuration. */
  readonly volumeId: string;
  readonly nodeId: string;
  /** Empty if the region has forgotten the node. */
  readonly nodeName: string;
  /** Completes "the node is ..."; `ready` if it takes allocations. */
  readonly nodeStatus: string;
}

/** With the nodes, these tell where the volumes of a job are. */
const VOLUME_TABLES = [HOST_VOLUMES, VOLUME_CLAIMS, FORMER_NODES] as const;

export const isVolumeTable = (table: string): boolean => VOLUME_TABLES.some(({ name }) => name === table);

/** Index of the last change to nodes, volumes or claims. */
export const locationsIndex = (reader: StateReader): number =>
  Math.max(...[NODES, ...VOLUME_TABLES].map((table) => reader.tableIndex(table)));

/** Finds all locations of the volumes with this name that the jobs of a namespace may use. */
export function volumeLocations(
  reader: StateReader,
  { namespace, name }: Pick<DynamicVolume, 'namespace' | 'name'>,
): readonly VolumeLocation[] {
  const on = (nodeId: string, volumeId = ''): VolumeLocation => ({
    name,
    volumeId,
    nodeId,
    ...nodeState(reader, nodeId),
  });
  return [
    ...Array.from(reader.find(NODES, 'staticVolume', name), ({ id }) => on(id)),
    ...[...reader.find(HOST_VOLUMES, 'name', name)]
      .filter((volume) => volume.namespace === namespace && volume.step !== 'delete')
      .map(({ nodeId, id }) => on(nodeId, id)),
    ...[...reader.find(FORMER_NODES, 'staticVolume', name)]
      .filter(({ nodeId }) => reader.get(NODES, nodeId) === undefined)
      .map(({ nodeId }) => on(nodeId)),
  ];
}

/** A sentence for everybody who may use the volume. */
export const describeLocation = ({ name, nodeStatus }: VolumeLocation): string =>
  `Host volume ${quoted(name)} is on a node that is ${nodeStatus}`;

/** Continues {@link describeLocation} for those who may read nodes. */
export const nodeSuffix = ({ nodeId, nodeName }: VolumeLocation): string =>
  nodeName === '' ? `: ${nodeId}` : `: ${quoted(nodeName)} (${nodeId.slice(0, 8)})`;

/** Warns that a new volume can take the place of one whose node is out of service; empty if there is none. */
export function emptyVolumeWarning(reader: StateReader, created: DynamicVolume, mayReadNodes: boolean): string {
  const absent = volumeLocations(reader, created).find(
    ({ nodeId, nodeStatus }) => nodeStatus !== 'ready' && nodeId !== created.nodeId,
  );
  return absent === undefined
    ? ''
    : `${describeLocation(absent)}${mayReadNodes ? nodeSuffix(absent) : ''}. The new volume is empty, and jobs that wait for that name may start on it now. If they need the old data, stop them and delete the new volume.`;
}

function nodeState(reader: StateReader, id: string): Pick<VolumeLocation, 'nodeName' | 'nodeStatus'> {
  const node = reader.get(NODES, id);
  if (node !== undefined) return { nodeName: node.name, nodeStatus: isReady(node) ? 'ready' : unavailableState(node) };
  const former = reader.get(FORMER_NODES, id);
  // Only a node whose secret is on record can return.
  return { nodeName: former?.name ?? '', nodeStatus: former?.digest ? 'down and garbage-collected' : 'removed' };
}
