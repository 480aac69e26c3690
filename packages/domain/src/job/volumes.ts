import { allocationIndex, type Allocation } from '../allocation/allocation.js';
import { duration, flag, object, text, textList, wireSchema, type WireOf } from '../wire/wire-schema.js';
import { always, among, filledLate, named } from '../wire/written-form.js';
import { CHOICES } from './choices.js';

export const MOUNT_OPTIONS_WIRE = wireSchema('CSIMountOptions', {
  fsType: always(named('fs_type', text('FSType'))),
  mountFlags: textList('MountFlags'),
});

/** A volume that the tasks of a group can mount. */
export const VOLUME_WIRE = wireSchema('VolumeRequest', {
  name: text('Name'),
  /** `host` or `csi`. */
  type: always(among(CHOICES.volumeType, text('Type'))),
  source: always(text('Source')),
  readOnly: always(flag('ReadOnly')),
  /** Whether a replacement is placed on the node with the volume. */
  sticky: always(flag('Sticky')),
  accessMode: always(text('AccessMode')),
  attachmentMode: always(text('AttachmentMode')),
  /** Whether each allocation has its own volume, named with its index. */
  perAlloc: always(flag('PerAlloc')),
  mountOptions: object('MountOptions', MOUNT_OPTIONS_WIRE),
});
export type VolumeRequest = WireOf<typeof VOLUME_WIRE>;

/** Name of the volume that an allocation uses: with `per_alloc`, each allocation has its own. */
export const volumeName = (
  { source, perAlloc }: Pick<VolumeRequest, 'source' | 'perAlloc'>,
  allocation: Pick<Allocation, 'name'>,
): string => (perAlloc ? `${source}[${allocationIndex(allocation)}]` : source);

/** Where a task mounts a volume. */
export const VOLUME_MOUNT_WIRE = wireSchema('VolumeMount', {
  volume: filledLate(text('Volume')),
  destination: filledLate(text('Destination')),
  readOnly: flag('ReadOnly'),
  /** `private`, `host-to-task` or `bidirectional`. */
  propagationMode: among(CHOICES.propagation, text('PropagationMode', 'private')),
  selinuxLabel: named('selinux_label', text('SELinuxLabel')),
});
export type VolumeMount = WireOf<typeof VOLUME_MOUNT_WIRE>;

/** A CSI plugin that a task provides. */
export const CSI_PLUGIN_WIRE = wireSchema('TaskCSIPluginConfig', {
  id: always(named('id', text('ID'))),
  /** `controller`, `node` or `monolith`. */
  type: always(among(CHOICES.csiPluginType, text('Type'))),
  mountDir: always(text('MountDir', '/csi')),
  stagePublishBaseDir: always(text('StagePublishBaseDir', '/local/csi')),
  healthTimeoutMs: always(duration('HealthTimeout', 30_000)),
});
export type CsiPlugin = WireOf<typeof CSI_PLUGIN_WIRE>;
