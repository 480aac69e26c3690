import type { CsiMethod, CsiReply, CsiResult } from '@steppe/domain/csi/internal';
import type { StateReader } from '@steppe/state';
import { CSI_VOLUMES, csiVolumeKey, type CsiVolumeRow } from '@steppe/state/internal';
import { regionError, type RegionError } from '../errors.js';
import { controllerCapabilities } from './plugin-calls.js';
import { csiPluginStatus, type CsiPluginStatus } from './plugins.js';
import { openVolumeSecrets, type VolumeSecrets } from './volume-secrets.js';
import type { CsiVolumeKey } from './volume-status.js';

export const refused = (reason: string): RegionError => regionError('VOLUME_REFUSED', reason);

export function requireVolume(reader: StateReader, { namespace, id }: CsiVolumeKey): CsiVolumeRow {
  const volume = reader.get(CSI_VOLUMES, csiVolumeKey(namespace, id));
  if (volume === undefined) throw refused(`volume not found: ${id}`);
  return volume;
}

export function requireSecrets(reader: StateReader, volume: CsiVolumeRow): VolumeSecrets {
  const opened = openVolumeSecrets(reader, volume);
  if (opened === undefined) throw refused(`the secrets of volume ${volume.id} cannot be decrypted: register it again`);
  return opened;
}

export function requirePlugin(reader: StateReader, id: string): CsiPluginStatus {
  if (id === '') throw refused('missing plugin id');
  const plugin = csiPluginStatus(reader, id);
  if (!plugin.exists) throw refused(`no CSI plugin named: ${id} could be found`);
  return plugin;
}

const UNSUPPORTED = {
  CREATE_DELETE_VOLUME: 'plugin does not support creating or deleting volumes',
  CLONE_VOLUME: 'plugin does not support cloning volumes',
  EXPAND_VOLUME: 'plugin does not support expanding volumes',
  LIST_VOLUMES: 'unimplemented for this plugin',
  CREATE_DELETE_SNAPSHOT: 'plugin does not support snapshots',
  LIST_SNAPSHOTS: 'plugin does not support listing snapshots',
} as const;

/** Requires a healthy controller with a capability. */
export function requireController(reader: StateReader, id: string, capability: keyof typeof UNSUPPORTED): void {
  const { controllers, requiresController } = requirePlugin(reader, id);
  if (!requiresController && controllers.healthy === 0) {
    throw refused(capability === 'LIST_VOLUMES' ? UNSUPPORTED[capability] : 'plugin has no controller');
  }
  const capabilities = controllers.healthy === 0 ? undefined : controllerCapabilities(reader, id);
  if (capabilities === undefined) throw refused(`CSI plugin ${id} has no healthy controller`);
  if (!capabilities.includes(capability)) throw refused(UNSUPPORTED[capability]);
}

/** @param action - such as `create volume` */
export function requireReply<Method extends CsiMethod>(
  action: string,
  result: CsiResult<Method>,
  advice = '',
): CsiReply<Method> {
  if ('reply' in result) return result.reply;
  throw refused(`controller ${action}: ${result.failure.code}: ${result.failure.message}${advice}`);
}
