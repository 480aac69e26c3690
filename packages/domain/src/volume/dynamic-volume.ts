import { CONSTRAINT_WIRE } from '../job/constraint.js';
import { integer, list, text, textMap, unixTime, wireSchema, type WireOf } from '../wire/wire-schema.js';

export const CAPABILITY_WIRE = wireSchema('Capability', {
  accessMode: text('AccessMode'),
  attachmentMode: text('AttachmentMode'),
});
export type VolumeCapability = WireOf<typeof CAPABILITY_WIRE>;

/** Users can repeat a capability any number of times, which must not make a node's registration too large. */
export const distinctCapabilities = (all: readonly VolumeCapability[]): readonly VolumeCapability[] => [
  ...new Map(all.map((each) => [JSON.stringify(each), each])).values(),
];

/** A dynamic host volume: a directory on one node, created through the API for the jobs of its namespace. */
export const DYNAMIC_VOLUME_WIRE = wireSchema('HostVolume', {
  /** UUID. */
  id: text('ID'),
  name: text('Name'),
  namespace: text('Namespace'),
  /** The plugin that creates and deletes the directory; empty for a registered volume. */
  pluginId: text('PluginID'),
  nodeId: text('NodeID'),
  nodePool: text('NodePool'),
  /** Constraints that select the node if no `nodeId` is given. */
  constraints: list('Constraints', CONSTRAINT_WIRE),
  requestedCapacityMinBytes: integer('RequestedCapacityMinBytes'),
  requestedCapacityMaxBytes: integer('RequestedCapacityMaxBytes'),
  capacityBytes: integer('CapacityBytes'),
  requestedCapabilities: list('RequestedCapabilities', CAPABILITY_WIRE),
  /** Settings of the plugin. */
  parameters: textMap('Parameters'),
  /** Path on the node. */
  hostPath: text('HostPath'),
  /** `pending`, `ready` or `unavailable`; not stored. */
  state: text('State'),
  createIndex: integer('CreateIndex'),
  createTimeMs: unixTime('CreateTime'),
  modifyIndex: integer('ModifyIndex'),
  modifyTimeMs: unixTime('ModifyTime'),
});
export type DynamicVolume = WireOf<typeof DYNAMIC_VOLUME_WIRE>;

/** The pending operation of a node on a volume. `keep` means that it has been created. */
export const VOLUME_STEPS = ['create', 'keep', 'delete'] as const;
