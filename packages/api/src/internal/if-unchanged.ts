/**
 * Returns the parameter with which a write requires that an object with a hash is still as it was read.
 * @param read - `undefined` requires that the object does not exist
 */
export function ifUnchanged(read: { readonly Hash?: string | null } | undefined): { readonly hash?: string } {
  if (read === undefined) return { hash: 'none' };
  return read.Hash ? { hash: read.Hash } : {};
}
