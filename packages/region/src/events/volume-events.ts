import type { StoredVolume } from '@steppe/domain';
import { DYNAMIC_VOLUME_WIRE, type DynamicVolume } from '@steppe/domain/internal';
import type { Mutation, StateReader } from '@steppe/state';
import { HOST_VOLUMES, NODES } from '@steppe/state/internal';
import { withState } from '../volumes/host-volumes.js';
import type { EventSource } from './event-source.js';
import { lazyEvent } from './lazy-event.js';
import type { StateEvent } from './state-event.js';

interface VolumeChange {
  readonly type: string;
  readonly volume: DynamicVolume;
}

/** The state of a volume follows from its node, so it is captured at the time of the commit. */
const CHANGES = new WeakMap<Mutation, readonly VolumeChange[]>();

/** Events of dynamic host volumes. A request has none until the node has carried it out. */
export const VOLUME_EVENTS: EventSource<'HostVolume'> = {
  table: HOST_VOLUMES.name,
  observe: (mutation, before, after) => {
    const { table, key } = mutation;
    if (table !== NODES.name && table !== HOST_VOLUMES.name) return;
    const changes = (table === NODES.name ? changesByNode : changesByRequest)(key, before, after);
    if (changes.length > 0) CHANGES.set(mutation, changes);
  },
  written: ({ mutations, index }) =>
    mutations.flatMap((mutation) => CHANGES.get(mutation) ?? []).map((change) => eventOf(change, index)),
  deleted: ({ key }, index, before) => {
    const row = before.get(HOST_VOLUMES, key);
    if (row === undefined || isFailedCreation(row)) return undefined;
    return eventOf({ type: 'HostVolumeDeleted', volume: withState(before, row) }, index);
  },
};

const isFailedCreation = ({ step, problem, createIndex, modifyIndex }: StoredVolume): boolean =>
  step === 'create' && (problem !== '' || createIndex === modifyIndex);

function changesByRequest(id: string, before: StateReader, after: StateReader): readonly VolumeChange[] {
  const row = after.get(HOST_VOLUMES, id);
  const isRollback = (before.get(HOST_VOLUMES, id)?.problem ?? '') !== '';
  return row?.step !== 'keep' || isRollback ? [] : [{ type: 'HostVolumeRegistered', volume: withState(after, row) }];
}

/** Nomad: these events have the type of the node's write. */
function changesByNode(nodeId: string, before: StateReader, after: StateReader): readonly VolumeChange[] {
  return [...after.find(HOST_VOLUMES, 'node', nodeId)].flatMap((row) => {
    const volume = withState(after, row);
    if (row.step !== 'keep' || volume.state === withState(before, row).state) return [];
    const isSameStatus = before.get(NODES, nodeId)?.status === after.get(NODES, nodeId)?.status;
    return { type: isSameStatus ? 'NodeRegistration' : 'NodeStreamEvent', volume };
  });
}

const eventOf = ({ type, volume }: VolumeChange, index: number): StateEvent<'HostVolume'> =>
  lazyEvent(
    {
      Topic: 'HostVolume',
      Type: type,
      Key: volume.id,
      Namespace: volume.namespace,
      FilterKeys: [volume.id, volume.name, volume.pluginId],
      Index: index,
    },
    () => ({ Volume: DYNAMIC_VOLUME_WIRE.encode(volume) }),
  );
