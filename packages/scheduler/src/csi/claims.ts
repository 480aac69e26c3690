import type { TaskGroup } from '@steppe/domain';
import { volumeName, type VolumeRequest } from '@steppe/domain/internal';
import type { CsiClaim } from '@steppe/domain/csi/internal';

export const csiRequests = ({ volumes }: TaskGroup): readonly VolumeRequest[] =>
  Object.values(volumes).filter(({ type }) => type === 'csi');

/** The claims of a group's allocation with this name; `undefined` without CSI volumes. */
export function claimsFor(group: TaskGroup, name: string): readonly CsiClaim[] | undefined {
  const claims = csiRequests(group).map((request) => {
    const { readOnly, accessMode, attachmentMode } = request;
    return { volumeId: volumeName(request, { name }), readOnly, accessMode, attachmentMode };
  });
  return claims.length === 0 ? undefined : claims;
}

/** What blocked evaluations wait for. The volumes of a `per_alloc` request share it, which keeps evaluations small. */
export const volumeResource = (namespace: string, volumeId: string): string =>
  `csi-volume:${namespace}:${volumeId.split('[', 1)[0]}`;
