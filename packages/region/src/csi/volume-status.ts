import type { StateReader, WatchTarget } from '@steppe/state';
import {
  ALLOCATIONS,
  CSI_ATTACHMENTS,
  CSI_VOLUMES,
  csiVolumeKey,
  type CsiAttachmentRow,
  type CsiVolumeRow,
} from '@steppe/state/internal';
import { csiClaimsOf, type HeldClaim } from './claims.js';
import { csiPluginStatus, type CsiPluginStatus } from './plugins.js';

export type CsiVolumeKey = Pick<CsiVolumeRow, 'namespace' | 'id'>;

export interface CsiVolumeUsage {
  readonly claims: readonly HeldClaim[];
  readonly attachments: readonly CsiAttachmentRow[];
}

export interface CsiVolumeStatus extends CsiVolumeUsage {
  readonly volume: CsiVolumeRow;
  readonly plugin: CsiPluginStatus;
}

export const csiVolumeUsage = (reader: StateReader, { namespace, id }: CsiVolumeKey): CsiVolumeUsage => ({
  claims: csiClaimsOf(reader, namespace, id),
  attachments: [...reader.find(CSI_ATTACHMENTS, 'volume', csiVolumeKey(namespace, id))],
});

/** Returns a function that computes each plugin once, for any number of volumes. */
export function csiVolumeViewer(reader: StateReader): (volume: CsiVolumeRow) => CsiVolumeStatus {
  const plugins = new Map<string, CsiPluginStatus>();
  return (volume) => {
    const plugin = plugins.get(volume.pluginId) ?? csiPluginStatus(reader, volume.pluginId);
    plugins.set(plugin.id, plugin);
    return { volume, plugin, ...csiVolumeUsage(reader, volume) };
  };
}

/** The rows of {@link csiVolumeUsage}, and the volume itself. */
export function csiVolumeTargets({ namespace, id }: CsiVolumeKey): readonly WatchTarget[] {
  const key = csiVolumeKey(namespace, id);
  return [
    { table: CSI_VOLUMES, key },
    { table: CSI_ATTACHMENTS, where: { index: 'volume', value: key } },
    { table: ALLOCATIONS, where: { index: 'csiVolume', value: key } },
  ];
}

export const hasCapability = (
  { requestedCapabilities }: Pick<CsiVolumeRow, 'requestedCapabilities'>,
  { accessMode, attachmentMode }: CsiVolumeRow['requestedCapabilities'][number],
): boolean =>
  requestedCapabilities.some((each) => each.accessMode === accessMode && each.attachmentMode === attachmentMode);
