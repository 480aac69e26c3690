import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Deletes a directory without following links, except the paths to keep and the directories above them.
 * @param root - a real path. If it is among the paths to keep, it is emptied.
 * @param removePath - deletes a whole tree, whatever tasks have left in it
 * @returns the paths to keep that are below `root`
 */
export async function deleteTree(
  root: string,
  keep: readonly string[],
  removePath: (path: string) => Promise<void>,
): Promise<readonly string[]> {
  const below = [...new Set(keep)].filter((path) => path.startsWith(`${root}/`));
  const isEntered = below.length > 0 || keep.includes(root);
  if (!isEntered || !lstatSync(root).isDirectory()) await removePath(root);
  else {
    for (const name of readdirSync(root)) {
      if (!below.includes(join(root, name))) await deleteTree(join(root, name), below, removePath);
    }
  }
  return below;
}
