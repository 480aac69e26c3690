const MAX_VALUES = 16_384;

const names = new Map<string, string>();
const addresses = new Map<string, Uint8Array>();

/** Interns a name, so that equal names are identical and hashed only once. */
export function internName(name: string): string {
  return intern(names, name, name);
}

/** Interns an address. The result must not be modified. */
export function internAddress(address: Uint8Array): Uint8Array {
  return intern(addresses, String.fromCharCode(...address), address);
}

/** Evicted values stay valid, but are no longer identical to later ones. */
function intern<T>(values: Map<string, T>, key: string, value: T): T {
  const known = values.get(key);
  if (known !== undefined) return known;
  if (values.size >= MAX_VALUES) values.clear();
  values.set(key, value);
  return value;
}
