import type { StateReader } from '@steppe/state';
import type { CsiVolumeRow } from '@steppe/state/internal';
import { openItems, sealItems } from '../variables/items-cipher.js';
import { requireKey } from '../workload/active-key.js';

/** Mount flags count as secrets, because they can contain passwords. */
export interface VolumeSecrets {
  readonly secrets: Readonly<Record<string, string>>;
  readonly mountFlags: readonly string[];
}

const SECRET = 'secret/';
const FLAG = 'flag/';

/** Encrypts with the active root key. @throws SIGNING_KEY_MISSING */
export function sealVolumeSecrets(
  reader: StateReader,
  { secrets, mountFlags }: VolumeSecrets,
): Pick<CsiVolumeRow, 'keyId' | 'sealed' | 'hasMountFlags'> {
  const items = [
    ...Object.entries(secrets).map(([name, value]) => [`${SECRET}${name}`, value] as const),
    ...mountFlags.map((flag, at) => [`${FLAG}${at}`, flag] as const),
  ];
  const seal =
    items.length === 0 ? { keyId: '', sealed: '' } : sealItems(requireKey(reader), Object.fromEntries(items));
  return { ...seal, hasMountFlags: mountFlags.length > 0 };
}

/** `undefined` if the root key is missing or the row is corrupt. */
export function openVolumeSecrets(
  reader: StateReader,
  { id, keyId, sealed }: Pick<CsiVolumeRow, 'id' | 'keyId' | 'sealed'>,
): VolumeSecrets | undefined {
  try {
    const items = keyId === '' ? [] : Object.entries(openItems(reader, { path: id, keyId, sealed }));
    const secrets = items.filter(([key]) => key.startsWith(SECRET));
    return {
      secrets: Object.fromEntries(secrets.map(([key, value]) => [key.slice(SECRET.length), value])),
      mountFlags: items.filter(([key]) => key.startsWith(FLAG)).map(([, flag]) => flag),
    };
  } catch {
    return undefined;
  }
}
