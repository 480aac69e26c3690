import type { Job, TaskGroup } from '@steppe/domain';
import type { VolumeRequest } from '@steppe/domain/internal';
import { claimsConflict } from '@steppe/domain/csi/internal';
import type { StateReader } from '@steppe/state';
import { CSI_VOLUMES, csiVolumeKey } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { mountFlagsProblem } from './mount-flags.js';
import { hasCapability } from './volume-status.js';

/** Nomad accepts these uses of CSI volumes, so they are not errors. */
export const csiVolumeWarnings = (reader: StateReader, { namespace, type, taskGroups }: Job): readonly string[] =>
  taskGroups.flatMap((group) => {
    const requests = Object.values(group.volumes).filter((request) => request.type === 'csi');
    return [
      ...requests.flatMap((request) => capabilityWarnings(reader, namespace, request)),
      ...requests.flatMap(flagWarnings),
      ...(type === 'service' ? requests.flatMap((request) => canaryWarnings(group, request)) : []),
    ].map((warning) => `group ${goQuote(group.name)} ${warning}`);
  });

function capabilityWarnings(reader: StateReader, namespace: string, request: VolumeRequest): readonly string[] {
  const { source, perAlloc, accessMode, attachmentMode } = request;
  const volume = reader.get(CSI_VOLUMES, csiVolumeKey(namespace, perAlloc ? `${source}[0]` : source));
  if (volume === undefined || hasCapability(volume, request)) return [];
  return [
    `uses CSI volume ${goQuote(volume.id)} as ${accessMode} ${attachmentMode}, which is not among its capabilities; the plugin may refuse to mount it`,
  ];
}

/**
 * Warns about mount flags without comparing them with the volume's flags, which are secret. Otherwise a warning would
 * confirm a guess.
 */
function flagWarnings(request: VolumeRequest): readonly string[] {
  const problem = mountFlagsProblem(request, []);
  return problem === undefined
    ? []
    : [`will fail to mount CSI volume ${goQuote(request.source)} unless that has the same flags, because ${problem}`];
}

function canaryWarnings({ update }: TaskGroup, request: VolumeRequest): readonly string[] {
  if ((update?.canary ?? 0) === 0 || !claimsConflict(request, request, true)) return [];
  return [
    `has canaries, but CSI volume ${goQuote(request.source)} allows one writer; a canary cannot be placed while the old version runs`,
  ];
}
