/**
 * Whether a restore has begun to fill a volume of an app, and has not finished. Meanwhile, the app's record has two entries for it,
 * and the first ID among them is not the volume's.
 * @param ids - those of the entries, of which one may be empty
 * @param volume - the one of that name; `undefined` if there is none
 */
export function isHalfRestored(
  ids: readonly string[],
  volume: { readonly id: string; readonly pluginId: string } | undefined,
): boolean {
  if (ids.length < 2) return false;
  if (volume === undefined) return true;
  // Whoever registers a directory in place of a lost volume has put the data there.
  return ids.find((id) => id !== '') !== volume.id && (volume.pluginId !== '' || ids.includes(volume.id));
}
