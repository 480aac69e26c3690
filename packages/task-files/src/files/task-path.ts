import type { TaskHookContext } from '@steppe/client';
import { OWN_FOLDER } from '@steppe/client';
import { dirname, isAbsolute, join, normalize, relative, sep } from 'node:path';

/** A file or folder that belongs to a task. */
export interface TaskPath {
  /** The folder that it must stay in: the task's own, or the one that the tasks of the allocation share. */
  readonly root: string;
  /** Path below that folder; empty for the folder itself. */
  readonly path: string;
}

/**
 * Resolves a path in a job. Relative paths start in the task directory. `/local`, `/secrets` and `/alloc` are as an
 * isolated task sees them.
 * @param elsewhere - how other host paths are treated: as relative to the task directory, as they are, or as invalid
 * @returns `undefined` for a path that escapes the allocation, or names the agent's reserved directory
 */
export function taskPath(
  path: string,
  task: Pick<TaskHookContext, 'folders' | 'folderNames'>,
  elsewhere: 'below' | 'allowed' | 'refused',
): TaskPath | undefined {
  const folders = task.folders();
  const names = task.folderNames();
  const known = [
    [names.shared, folders.shared],
    [names.local, folders.local],
    [names.secrets, folders.secrets],
    [folders.root, folders.root],
    [folders.shared, folders.shared],
  ] as const;
  let real = join(folders.root, path);
  if (isAbsolute(path)) {
    const place = known.find(([name]) => isWithin(name, path));
    if (place === undefined && elsewhere === 'allowed') return { root: '/', path: relative('/', path) };
    if (place === undefined && elsewhere === 'refused') return undefined;
    // A leading `..` in an absolute path stays at the root.
    real = place === undefined ? join(folders.root, normalize(path)) : join(place[1], relative(place[0], path));
  }
  if (isWithin(join(folders.root, OWN_FOLDER), real)) return undefined;
  const root = [folders.root, folders.shared].find((folder) => isWithin(folder, real));
  if (root !== undefined) return { root, path: relative(root, real) };
  return elsewhere === 'allowed' ? { root: '/', path: relative('/', real) } : undefined;
}

function isWithin(folder: string, path: string): boolean {
  const way = relative(folder, path);
  return way !== '..' && !way.startsWith(`..${sep}`) && !isAbsolute(way);
}

/** Splits a path into its parent directory and its base name. */
export const splitTaskPath = ({ path }: TaskPath): { readonly folders: readonly string[]; readonly name: string } => {
  const folder = dirname(path);
  return { folders: folder === '.' ? [] : folder.split(sep), name: path.slice(folder === '.' ? 0 : folder.length + 1) };
};
