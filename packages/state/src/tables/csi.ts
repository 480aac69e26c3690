import { isSingleNodeMode, isWriteClaim, type CsiClaim } from '@steppe/domain/csi/internal';
import { fields, list, record, type Infer } from '@steppe/domain/schema/internal';
import { reservedName } from '@steppe/values/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineRenamedTable } from '../table/renamed-table.js';
import { defineTable, type RowIndexes } from '../table/table.js';

const textMap = record(v.string());

const VOLUME_ROW = fields({
  namespace: v.string(),
  id: v.string(),
  name: v.string(),
  pluginId: v.string(),
  externalId: v.string(),
  requestedCapabilities: list(fields({ accessMode: v.string(), attachmentMode: v.string() })),
  /** Sizes are in bytes. */
  requestedCapacityMin: v.number(),
  requestedCapacityMax: v.number(),
  capacity: v.number(),
  /** Whether the controller has expanded the volume, and left the file system to the nodes that mount it. */
  needsNodeExpansion: v.boolean(),
  requiredTopologies: list(textMap),
  preferredTopologies: list(textMap),
  /** A node must have all segments of one of these; empty for any node. */
  topologies: list(textMap),
  fsType: v.string(),
  hasMountFlags: v.boolean(),
  parameters: textMap,
  context: textMap,
  snapshotId: v.string(),
  cloneId: v.string(),
  /** The secrets and mount flags, encrypted like the items of a variable. Both fields are empty without any. */
  keyId: v.string(),
  sealed: v.string(),
  /** Set before `DeleteVolume`, and kept while its outcome is unknown, so that nothing claims the volume. */
  isDeleting: v.boolean(),
  createTimeMs: v.number(),
  modifyTimeMs: v.number(),
});
export interface CsiVolumeRow extends Infer<typeof VOLUME_ROW>, RowIndexes {}

/** A namespace contains no slash. */
export const csiVolumeKey = (namespace: string, id: string): string => `${namespace}/${id}`;

type Access = Pick<CsiClaim, 'accessMode' | 'readOnly'>;

const isOnlyWriter = (access: Access): boolean =>
  isWriteClaim(access) && access.accessMode !== 'multi-node-multi-writer';

/** The index values of a claim or attachment: the key of its volume, and one for each kind of use that it can exclude. */
export function csiUseValues(key: string, access: Access): readonly string[] {
  if (isSingleNodeMode(access.accessMode)) return [key, `writers:${key}`, `readers:${key}`];
  return isOnlyWriter(access) ? [key, `writers:${key}`] : [key];
}

/** The index value of the uses that can exclude this one. Those that share a volume so need not look at each other. */
export function csiRivalsValue(key: string, access: Access): string {
  if (isSingleNodeMode(access.accessMode) || isOnlyWriter(access)) return key;
  return `${isWriteClaim(access) ? 'writers' : 'readers'}:${key}`;
}

/** By {@link csiVolumeKey}. */
export const CSI_VOLUMES = defineRenamedTable<CsiVolumeRow>(
  {
    name: 'csi_volumes',
    key: ({ namespace, id }) => csiVolumeKey(namespace, id),
    codec: checkedJsonCodec(VOLUME_ROW, ['namespace', 'id', 'pluginId', 'externalId']),
    indexes: {
      plugin: { values: ({ pluginId }) => pluginId },
      externalId: { values: ({ externalId }) => externalId },
      key: { values: ({ keyId }) => keyId || undefined },
    },
  },
  VOLUME_ROW,
);

const ATTACHMENT_ROW = fields({
  namespace: v.string(),
  volumeId: v.string(),
  nodeId: v.string(),
  /** These are copies, because detaching must work after the node has been collected. */
  nodeName: v.string(),
  externalNodeId: v.string(),
  pluginId: v.string(),
  /** Whether a controller attaches the volume. */
  usesController: v.boolean(),
  accessMode: v.string(),
  attachmentMode: v.string(),
  status: v.picklist(['attaching', 'attached', 'detaching']),
  publishContext: textMap,
  /** Why attaching or detaching has not finished; otherwise empty. */
  problem: v.string(),
  /** The allocation that may write until the node, or an operator, says otherwise. */
  heldBy: v.exactOptional(v.string()),
});
/** A volume that may be attached to a node. It is stored before the first call to a plugin, and deleted after the last. */
export interface CsiAttachmentRow extends Infer<typeof ATTACHMENT_ROW>, RowIndexes {}

export const csiAttachmentKey = ({
  nodeId,
  namespace,
  volumeId,
}: Pick<CsiAttachmentRow, 'nodeId' | 'namespace' | 'volumeId'>): string =>
  `${nodeId}/${csiVolumeKey(namespace, volumeId)}`;

/** By {@link csiAttachmentKey}. */
export const CSI_ATTACHMENTS = defineRenamedTable<CsiAttachmentRow>(
  {
    name: 'csi_attachments',
    key: csiAttachmentKey,
    codec: checkedJsonCodec(ATTACHMENT_ROW, ['namespace', 'volumeId', 'nodeId', 'status']),
    indexes: {
      volume: {
        values: ({ namespace, volumeId, accessMode }) =>
          csiUseValues(csiVolumeKey(namespace, volumeId), { accessMode, readOnly: false }),
      },
      node: { values: ({ nodeId }) => nodeId },
    },
  },
  ATTACHMENT_ROW,
);

/** The plugins whose volumes need a controller to attach them, by ID. A row outlives the job of that controller. */
export const CSI_ATTACHERS = defineTable<{ readonly id: string } & RowIndexes>({
  name: reservedName('csi_attachers'),
  isBuiltIn: true,
  key: ({ id }) => id,
  codec: checkedJsonCodec(fields({ id: v.string() }), ['id']),
});
