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
 * Finds the place that a path in a job means. Relative paths begin in the folder of the task. `/local`, `/secrets` and
 * `/alloc` are those that an isolated task sees.
 * @param elsewhere - what a path to another place of the node means: a place below the folder of the task, that place, or
 * none
 * @returns `undefined` for a path that leads out of the allocation, or to the name that the agent reserves there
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
    // `..` at the beginning of an absolute path leads nowhere.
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

/** The folder of a place, and its own name in it. */
export const splitTaskPath = ({ path }: TaskPath): { readonly folders: readonly string[]; readonly name: string } => {
  const folder = dirname(path);
  return { folders: folder === '.' ? [] : folder.split(sep), name: path.slice(folder === '.' ? 0 : folder.length + 1) };
};
