import { CONSTRAINT_WIRE } from '../job/constraint.js';
import type { WireOf } from '../wire/wire-schema.js';
import { integer, list, text, textMap, unixTime, wireSchema } from '../wire/wire-schema.js';

const CAPABILITY_WIRE = wireSchema('Capability', {
  accessMode: text('AccessMode'),
  attachmentMode: text('AttachmentMode'),
});
export type VolumeCapability = WireOf<typeof CAPABILITY_WIRE>;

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
export type VolumeStep = 'create' | 'keep' | 'delete';

/** A volume with its pending operation. */
export interface StoredVolume extends DynamicVolume {
  readonly step: VolumeStep;
  /** Why the operation failed; empty otherwise. */
  readonly problem: string;
}

/** A node's result for a {@link VolumeStep}. */
export interface VolumeReport {
  readonly id: string;
  readonly step: VolumeStep;
  /** Empty if it succeeded. */
  readonly problem: string;
  readonly hostPath: string;
  readonly capacityBytes: number;
}

/** A node's blocking query for its volumes. */
export interface VolumesQuery {
  /** The index of the last response; 0 returns immediately. */
  readonly minIndex: number;
  readonly maxWaitMs: number;
}

export interface NodeVolumes {
  readonly index: number;
  readonly volumes: readonly StoredVolume[];
}
