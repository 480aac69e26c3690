import type { TaskHookContext } from '@steppe/client';
import { OWN_FOLDER } from '@steppe/client/internal';
import { isAbsolute, join, normalize, relative, resolve, sep } from 'node:path';
import { reservedName } from '../files/place-files.js';
import type { Artifact } from './artifact.js';
import type { Destination } from './download-request.js';

/**
 * Resolves a job's destination to a host path. Relative paths start in the task directory, and absolute ones are as the
 * task sees them. Any other absolute path is taken as relative to the task directory.
 * @throws an `Error` if the path escapes the allocation
 */
export function findDestination(path: string, task: Pick<TaskHookContext, 'folders' | 'folderNames'>): Destination {
  const { root, shared, local, secrets } = task.folders();
  const seen = task.folderNames();
  const places: readonly (readonly [name: string, directory: string])[] = [
    [seen.shared, shared],
    [seen.local, local],
    [seen.secrets, secrets],
    [root, root],
    ['/', root],
  ];
  const target = isAbsolute(path) ? onNode(normalize(path), places) : resolve(root, path);
  for (const directory of [root, shared]) {
    const [first, ...more] = relative(directory, target).split(sep);
    if (first === OWN_FOLDER && directory === root) throw reservedName();
    if (first === '') return { root: directory, path: [] };
    if (first !== undefined && first !== '..') return { root: directory, path: [first, ...more] };
  }
  throw new Error('artifact destination path escapes alloc directory');
}

export function isInSecrets({ destination }: Artifact, task: TaskHookContext): boolean {
  const { root, path } = findDestination(task.interpolate(destination), task);
  return join(root, path[0] ?? '') === task.folders().secrets;
}

function onNode(path: string, places: readonly (readonly [name: string, directory: string])[]): string {
  const [name, directory] = places.find(([each]) => `${path}/`.startsWith(each === '/' ? each : `${each}/`)) ?? [
    '',
    '/',
  ];
  return join(directory, path.slice(name.length));
}
