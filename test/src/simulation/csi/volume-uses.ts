import type { TaskGroup } from '@steppe/domain';

/** The ID of the plugin, and of its job. */
export const PLUGIN = 'plugin';
/** The label of the `volume` block. */
export const CSI_LABEL = 'csi';

/** The `volume` blocks that jobs choose from. They compete for few volumes. */
export const CSI_REQUESTS = {
  'disk-writer': {
    Source: 'disk',
    AccessMode: 'single-node-writer',
    MountOptions: { FSType: 'xfs', MountFlags: ['noatime'] },
  },
  'disk-reader': { Source: 'disk', AccessMode: 'single-node-reader-only', ReadOnly: true },
  'log-writer': { Source: 'log', AccessMode: 'multi-node-single-writer' },
  'log-reader': { Source: 'log', AccessMode: 'multi-node-reader-only', ReadOnly: true },
  'share-writer': { Source: 'share', AccessMode: 'multi-node-multi-writer' },
  'share-reader': { Source: 'share', AccessMode: 'multi-node-multi-writer', ReadOnly: true },
  'share-block': { Source: 'share', AccessMode: 'multi-node-multi-writer', AttachmentMode: 'block-device' },
  'share-owner': { Source: 'share', AccessMode: 'single-node-writer' },
  'image-reader': { Source: 'image', AccessMode: 'multi-node-reader-only', ReadOnly: true },
  'per-alloc': { Source: 'own', AccessMode: 'single-node-writer', PerAlloc: true },
} as const;

export const CSI_REQUEST_NAMES = Object.keys(CSI_REQUESTS) as (keyof typeof CSI_REQUESTS)[];

/** How an allocation uses a CSI volume. */
export interface VolumeUse {
  readonly volumeId: string;
  readonly nodeId: string;
  readonly accessMode: string;
  readonly attachmentMode: string;
  readonly readOnly: boolean;
}

export function useOf(
  group: TaskGroup,
  { name, nodeId }: { readonly name: string; readonly nodeId: string },
): VolumeUse | undefined {
  const request = group.volumes[CSI_LABEL];
  return (
    request && {
      ...request,
      nodeId,
      volumeId: request.source + (request.perAlloc ? name.slice(name.indexOf('[')) : ''),
    }
  );
}

export const isSingleNode = ({ accessMode }: Pick<VolumeUse, 'accessMode'>): boolean =>
  accessMode.includes('single-node');

/** Whether two uses exclude each other, by the manual's rules. */
export function collide(a: VolumeUse, b: VolumeUse): boolean {
  if (a.volumeId !== b.volumeId) return false;
  if (a.nodeId !== b.nodeId && (isSingleNode(a) || isSingleNode(b))) return true;
  return !a.readOnly && !b.readOnly && ![a, b].every(({ accessMode }) => accessMode.endsWith('multi-writer'));
}
