import { createHash } from 'node:crypto';
import type { Use, VolumeKey } from '../volumes/volume-record.js';

export const digest = (text: string, length: number): string =>
  createHash('sha256').update(text).digest('hex').slice(0, length);

/** Maps any text to a file name of its own, without the separators of engines and mount tables. Plain names stay. */
export const safeName = (text: string): string =>
  /^\w[\w.[\]-]{0,99}$/.test(text) ? text : `${text.slice(0, 40).replace(/\W/g, '_')}~${digest(text, 32)}`;

/** Identifies a plugin task. Short, because it is part of the socket's path. */
export const instanceName = (allocId: string, task: string): string =>
  `${safeName(allocId.slice(0, 8))}-${digest(`${allocId}/${task}`, 12)}`;

export const volumeName = ({ namespace, volumeId }: VolumeKey): string =>
  `${safeName(namespace)}@${safeName(volumeId)}`;

/** Relative to the plugin's `stage_publish_base_dir`, like {@link targetPath}. */
export const stagingPath = ({ namespace, volumeId }: VolumeKey): string =>
  `staging/${safeName(namespace)}/${safeName(volumeId)}`;

export const targetPath = ({ volumeId }: VolumeKey, { allocId, readOnly, attachmentMode, accessMode }: Use): string =>
  ['per-alloc', allocId, volumeId, `${readOnly ? 'ro' : 'rw'}-${attachmentMode}-${accessMode}`].map(safeName).join('/');

export const isAtOrBelow = (directory: string, path: string): boolean => `${path}/`.startsWith(`${directory}/`);

/** Whether a relative path belongs to the volume. Targets do not tell namespaces apart. */
export function mayBelongTo(volume: VolumeKey, path: string): boolean {
  const [top, , name] = path.split('/');
  return top === 'per-alloc' ? name === safeName(volume.volumeId) : isAtOrBelow(stagingPath(volume), path);
}
