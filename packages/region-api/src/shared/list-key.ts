/** A part of what identifies a list. */
export type KeyPart = string | number | boolean | undefined;

/** Joins parts to a key that no other parts have, faster than JSON. */
export function listKey(parts: readonly KeyPart[]): string {
  let key = '';
  // With its length, a text cannot be mistaken for other parts.
  for (const part of parts) key += typeof part === 'string' ? `${part.length}:${part}` : `${part};`;
  return key;
}
