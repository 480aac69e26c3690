import { isDeepStrictEqual } from 'node:util';
import type { Node } from '@steppe/domain';
import type { EventSource } from '@steppe/region';
import { csiPluginStatus, csiVolumeViewer, lazyEvent, type StateEvent } from '@steppe/region/internal';
import { JOB_VERSIONS, type Mutation, type StateReader } from '@steppe/state';
import { CSI_ATTACHMENTS, CSI_VOLUMES, csiPluginIdsOf, csiVolumeKey, NODES } from '@steppe/state/internal';
import { encodePlugin, encodeVolume } from './schemas.js';

type Topic = 'CSIVolume' | 'CSIPlugin';
/** Holds the state of its commit: computing a plugin takes time for each of its nodes, and few events have a reader. */
type PendingEvent = (index: number) => StateEvent<Topic>;

const PENDING = new WeakMap<Mutation, readonly PendingEvent[]>();

/** Their payloads have no secrets, allocations or jobs. */
export const CSI_EVENTS: EventSource<Topic> = {
  table: CSI_VOLUMES.name,
  observe: (mutation, before, after) => {
    const events = eventsOf(mutation, before, after);
    if (events !== undefined) PENDING.set(mutation, events);
  },
  written: ({ mutations, index }) => {
    const events = mutations.flatMap((mutation) => PENDING.get(mutation) ?? []).map((event) => event(index));
    return [...new Map(events.map((event) => [`${event.Type} ${event.Namespace}/${event.Key}`, event])).values()];
  },
  deleted: ({ key }, index, before) => volumeEvents('CSIVolumeDeregistered', before, key)?.[0]?.(index),
};

function eventsOf(
  { table, key }: Mutation,
  before: StateReader,
  after: StateReader,
): readonly PendingEvent[] | undefined {
  if (table === CSI_VOLUMES.name) return volumeEvents('CSIVolumeRegistered', after, key);
  if (table === NODES.name) return nodeEvents(after, before.get(NODES, key), after.get(NODES, key));
  if (table === JOB_VERSIONS.name) {
    const job = after.get(JOB_VERSIONS, key);
    return job && pluginEvents(job.stop ? 'JobDeregistered' : 'JobRegistered', after, csiPluginIdsOf(job));
  }
  if (table !== CSI_ATTACHMENTS.name) return undefined;
  const attachment = after.get(CSI_ATTACHMENTS, key) ?? before.get(CSI_ATTACHMENTS, key);
  return attachment && volumeEvents('CSIVolumeClaim', after, csiVolumeKey(attachment.namespace, attachment.volumeId));
}

function volumeEvents(Type: string, reader: StateReader, key: string): readonly PendingEvent[] | undefined {
  const volume = reader.get(CSI_VOLUMES, key);
  if (volume === undefined) return undefined;
  const { id, name, namespace, pluginId } = volume;
  const head = { Topic: 'CSIVolume', Type, Key: id, Namespace: namespace, FilterKeys: [id, name, pluginId] } as const;
  return [(Index) => lazyEvent({ ...head, Index }, () => ({ Volume: encodeVolume(csiVolumeViewer(reader)(volume)) }))];
}

function nodeEvents(reader: StateReader, before?: Node, after?: Node): readonly PendingEvent[] | undefined {
  const changed = [...new Set([...pluginIdsOf(before), ...pluginIdsOf(after)])].filter(
    (id) => !isDeepStrictEqual(instancesOf(before, id), instancesOf(after, id)),
  );
  return pluginEvents(after === undefined ? 'NodeDeregistration' : 'NodeRegistration', reader, changed);
}

/** Nomad: these events have the type of the write that changes the plugin. */
function pluginEvents(Type: string, reader: StateReader, ids: readonly string[]): readonly PendingEvent[] | undefined {
  if (ids.length === 0) return undefined;
  return ids.map(
    (id) => (Index) =>
      lazyEvent({ Topic: 'CSIPlugin', Type, Key: id, Namespace: '', FilterKeys: [id], Index }, () => ({
        Plugin: encodePlugin({ plugin: csiPluginStatus(reader, id), mayReadJobs: () => false }),
      })),
  );
}

const pluginIdsOf = (node: Node | undefined): readonly string[] =>
  Object.keys({ ...node?.csiControllerPlugins, ...node?.csiNodePlugins });

const instancesOf = (node: Node | undefined, id: string): readonly unknown[] => [
  node?.status,
  node?.csiControllerPlugins?.[id],
  node?.csiNodePlugins?.[id],
];
