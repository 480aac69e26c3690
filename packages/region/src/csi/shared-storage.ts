import type { StateReader } from '@steppe/state';
import { CSI_VOLUMES, type CsiVolumeRow } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { isSameJson, type VolumeSettings } from './volume-spec.js';
import type { CsiVolumeKey } from './volume-status.js';

/** The other volumes that `DeleteVolume` would destroy too, since that call has no context to tell them apart. */
export const aliasesOf = (reader: StateReader, volume: VolumeSettings): readonly CsiVolumeRow[] =>
  [...reader.find(CSI_VOLUMES, 'externalId', volume.externalId)].filter(
    ({ pluginId, namespace, id }) =>
      pluginId === volume.pluginId && (namespace !== volume.namespace || id !== volume.id),
  );

/** The volume whose storage `CreateVolume` would return, or resize, because the name is its idempotency key. */
export const namesakeOf = (reader: StateReader, volume: VolumeSettings): CsiVolumeRow | undefined =>
  [...reader.find(CSI_VOLUMES, 'plugin', volume.pluginId)].find(
    ({ name, parameters }) => name === volume.name && isSameJson(parameters, volume.parameters),
  );

/** The caller may have no permissions in other namespaces. */
export const describeOther = (other: CsiVolumeKey, own: CsiVolumeKey): string =>
  other.namespace === own.namespace ? `volume ${goQuote(other.id)}` : 'a volume in another namespace';
