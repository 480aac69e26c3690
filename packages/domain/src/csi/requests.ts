import { list, text, textMap, wireSchema } from '../wire/wire-schema.js';
import { CSI_VOLUME_SPEC_WIRE } from './volume.js';

/** What the API shows instead of a volume's mount flags. In a request, it stands for the stored ones. */
export const REDACTED_MOUNT_FLAGS: readonly string[] = ['[REDACTED]'];

export const CSI_VOLUMES_WIRE = wireSchema('CSIVolumeRequest', { volumes: list('Volumes', CSI_VOLUME_SPEC_WIRE) });

const SNAPSHOT_WIRE = wireSchema('CSISnapshotSpec', {
  sourceVolumeId: text('SourceVolumeID'),
  pluginId: text('PluginID'),
  name: text('Name'),
  secrets: textMap('Secrets'),
  parameters: textMap('Parameters'),
});

export const CSI_SNAPSHOTS_WIRE = wireSchema('CSISnapshotRequest', { snapshots: list('Snapshots', SNAPSHOT_WIRE) });
