import type { TaskHookContext } from '@steppe/client';
import { isPrivateDirReserved, OWN_FOLDER, PRIVATE_DIR } from '@steppe/client/internal';
import { dirname, isAbsolute, join, normalize, relative, sep } from 'node:path';

/** A file or directory that belongs to a task. */
export interface TaskPath {
  /** The directory that it must stay in: the task's own, or the one that the tasks of the allocation share. */
  readonly root: string;
  /** Path below that directory; empty for the directory itself. */
  readonly path: string;
}

/**
 * Resolves a path in a job. Relative paths start in the task directory. `/local`, `/secrets` and `/alloc` are as an
 * isolated task sees them.
 * @param elsewhere - how other host paths are treated: as relative to the task directory, as they are, or as invalid
 * @returns `undefined` for a path that escapes the allocation, or names a directory that is reserved for the agent
 */
export function taskPath(
  path: string,
  task: Pick<TaskHookContext, 'folders' | 'folderNames'>,
  elsewhere: 'below' | 'allowed' | 'refused',
): TaskPath | undefined {
  const directories = task.folders();
  const names = task.folderNames();
  const known = [
    [names.shared, directories.shared],
    [names.local, directories.local],
    [names.secrets, directories.secrets],
    [directories.root, directories.root],
    [directories.shared, directories.shared],
  ] as const;
  let real = join(directories.root, path);
  if (isAbsolute(path)) {
    const place = known.find(([name]) => isWithin(name, path));
    if (place === undefined && elsewhere === 'allowed') return { root: '/', path: relative('/', path) };
    if (place === undefined && elsewhere === 'refused') return undefined;
    // A leading `..` in an absolute path stays at the root.
    real = place === undefined ? join(directories.root, normalize(path)) : join(place[1], relative(place[0], path));
  }
  if (isWithin(join(directories.root, OWN_FOLDER), real)) return undefined;
  if (isWithin(join(directories.root, PRIVATE_DIR), real) && isPrivateDirReserved(directories.root)) return undefined;
  const root = [directories.root, directories.shared].find((directory) => isWithin(directory, real));
  if (root !== undefined) return { root, path: relative(root, real) };
  return elsewhere === 'allowed' ? { root: '/', path: relative('/', real) } : undefined;
}

function isWithin(directory: string, path: string): boolean {
  const way = relative(directory, path);
  return way !== '..' && !way.startsWith(`..${sep}`) && !isAbsolute(way);
}

/** Splits a path into its parent directory and its base name. */
export const splitTaskPath = ({
  path,
}: TaskPath): { readonly directories: readonly string[]; readonly name: string } => {
  const directory = dirname(path);
  return {
    directories: directory === '.' ? [] : directory.split(sep),
    name: path.slice(directory === '.' ? 0 : directory.length + 1),
  };
};
