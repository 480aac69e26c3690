import type { Secret } from '@steppe/values';
import { LocalKeyring, type KeyGuard } from './local-keyring.js';
import type { KeyStorage } from './key-storage.js';

/**
 * Opens the keyring at startup: the stored keys, or a new keyring with `encryptKey`, which is then stored.
 * @returns `undefined` if there is neither, which means that encryption is off
 * @throws KEYRING_FILE_INVALID; RangeError for an invalid key size
 */
export function openLocalKeyring(
  encryptKey: Secret | undefined,
  store: KeyStorage,
  guard?: KeyGuard,
): LocalKeyring | undefined {
  const stored = store.load();
  const keys = stored ?? (encryptKey === undefined ? [] : [encryptKey.reveal()]);
  if (keys.length === 0) return undefined;
  const ring = new LocalKeyring(
    keys.map((key) => Buffer.from(key, 'base64')),
    { store, guard },
  );
  if (stored === undefined) store.save(ring.toBase64());
  return ring;
}
