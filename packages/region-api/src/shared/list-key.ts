/** A component of a list's cache key. */
export type KeyPart = string | number | boolean | undefined;

/** Builds a collision-free cache key, faster than `JSON.stringify`. */
export function listKey(parts: readonly KeyPart[]): string {
  let key = '';
  // Length-prefix strings so that keys cannot collide.
  for (const part of parts) key += typeof part === 'string' ? `${part.length}:${part}` : `${part};`;
  return key;
}
