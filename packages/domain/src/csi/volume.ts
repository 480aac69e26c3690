import { MOUNT_OPTIONS_WIRE } from '../job/volumes.js';
import { CAPABILITY_WIRE } from '../volume/dynamic-volume.js';
import { integer, list, object, text, textMap, wireSchema, type WireOf } from '../wire/wire-schema.js';

export const CSI_TOPOLOGY_WIRE = wireSchema('CSITopology', { segments: textMap('Segments') });

const TOPOLOGY_REQUEST_WIRE = wireSchema('CSITopologyRequest', {
  required: list('Required', CSI_TOPOLOGY_WIRE),
  preferred: list('Preferred', CSI_TOPOLOGY_WIRE),
});

/** A CSI volume as users submit it. */
export const CSI_VOLUME_SPEC_WIRE = wireSchema('CSIVolumeSpec', {
  id: text('ID'),
  namespace: text('Namespace'),
  /** The plugin's idempotency key for creating the volume. */
  name: text('Name'),
  pluginId: text('PluginID'),
  /** The storage system's ID of the volume. */
  externalId: text('ExternalID'),
  requestedCapabilities: list('RequestedCapabilities', CAPABILITY_WIRE),
  requestedCapacityMin: integer('RequestedCapacityMin'),
  requestedCapacityMax: integer('RequestedCapacityMax'),
  requestedTopologies: object('RequestedTopologies', TOPOLOGY_REQUEST_WIRE),
  mountOptions: object('MountOptions', MOUNT_OPTIONS_WIRE),
  secrets: textMap('Secrets'),
  parameters: textMap('Parameters'),
  context: textMap('Context'),
  snapshotId: text('SnapshotID'),
  cloneId: text('CloneID'),
});
export type CsiVolumeSpec = WireOf<typeof CSI_VOLUME_SPEC_WIRE>;
