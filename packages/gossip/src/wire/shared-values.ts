const MAX_VALUES = 16_384;

const names = new Map<string, string>();
const addresses = new Map<string, Uint8Array>();

/** Interns a name, so that equal names are identical and hashed only once. */
export function sharedName(name: string): string {
  return shared(names, name, name);
}

/** Interns an address. The result must not be modified. */
export function sharedAddress(address: Uint8Array): Uint8Array {
  return shared(addresses, String.fromCharCode(...address), address);
}

/** Evicted values stay valid, but are no longer identical to later ones. */
function shared<T>(values: Map<string, T>, key: string, value: T): T {
  const known = values.get(key);
  if (known !== undefined) return known;
  if (values.size >= MAX_VALUES) values.clear();
  values.set(key, value);
  return value;
}
