import { LRUCache } from '@steppe/values/internal';

/** Peers choose the keys, so the limits count their characters: about 16,000 usual names. */
const LIMITS = {
  maxSize: 2 * 1024 * 1024,
  maxEntrySize: 256,
  sizeCalculation: (_: unknown, key: string): number => 100 + key.length,
};

const IPV6_BYTES = 16;

const names = new LRUCache<string, string>(LIMITS);
const addresses = new LRUCache<string, Uint8Array>(LIMITS);

/** Interns a name, so that equal names are identical and hashed only once. */
export function internName(name: string): string {
  return intern(names, name, name);
}

/** Interns an address. The result must not be modified. */
export function internAddress(address: Uint8Array): Uint8Array {
  if (address.length > IPV6_BYTES) return address;
  return intern(addresses, String.fromCharCode(...address), address);
}

/** Evicted values stay valid, but are no longer identical to later ones. */
function intern<T extends string | Uint8Array>(values: LRUCache<string, T>, key: string, value: T): T {
  const known = values.get(key);
  if (known !== undefined) return known;
  values.set(key, value);
  return value;
}
