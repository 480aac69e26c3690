import { chmodSync, lstatSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { systemCode } from '../errors.js';

/**
 * Deletes a directory without following links, except the paths to keep and the directories above them.
 * @param root - a real path. If it is among the paths to keep, it is emptied.
 * @returns those of the paths to keep that are below it
 */
export function deleteTree(root: string, keep: readonly string[]): readonly string[] {
  const below = [...new Set(keep)].filter((path) => path.startsWith(`${root}/`));
  if ((below.length === 0 && !keep.includes(root)) || !lstatSync(root).isDirectory()) deleteAll(root);
  else {
    for (const name of readdirSync(root)) {
      if (!below.includes(join(root, name))) deleteTree(join(root, name), below);
    }
  }
  return below;
}

function deleteAll(path: string): void {
  try {
    rmSync(path, { recursive: true, force: true });
  } catch (error) {
    if (!['EACCES', 'ENOTEMPTY'].includes(systemCode(error) ?? '') || !lstatSync(path).isDirectory()) throw error;
    // Tasks can leave read-only directories, which stop every user but root.
    chmodSync(path, 0o700);
    for (const name of readdirSync(path)) deleteAll(join(path, name));
    rmSync(path, { recursive: true });
  }
}
