import type { StateReader, StateStore } from '@steppe/state';
import { CSI_VOLUMES, csiVolumeKey } from '@steppe/state/internal';
import { unreadableIn } from '../unreadable/unreadable-rows.js';
import { openVolumeSecrets, sealVolumeSecrets } from './volume-secrets.js';

/** Re-encrypts the secrets of volumes with the active root key. A volume that cannot be decrypted keeps its key. */
export async function rekeyVolumes(keyId: string, state: StateStore): Promise<void> {
  for (const { namespace, id } of state.snapshot().find(CSI_VOLUMES, 'key', keyId)) {
    await state.transact((tx) => {
      const volume = tx.get(CSI_VOLUMES, csiVolumeKey(namespace, id));
      if (volume?.keyId !== keyId) return;
      const secrets = openVolumeSecrets(tx, volume);
      if (secrets !== undefined) tx.put(CSI_VOLUMES, { ...volume, ...sealVolumeSecrets(tx, secrets) });
    });
  }
}

export function encryptsVolumes(reader: StateReader, keyId: string): boolean {
  const [volume] = reader.find(CSI_VOLUMES, 'key', keyId);
  return volume !== undefined || unreadableIn(reader, CSI_VOLUMES).some(({ value }) => value.includes(keyId));
}
