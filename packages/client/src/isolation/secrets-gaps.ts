import { isUuid } from '@steppe/domain';
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { directoriesIn } from '../alloc-fs/alloc-parents.js';
import { ifPresent, openBelow, using } from '../alloc-fs/directory.js';
import { SHARED_DIR } from '../alloc-fs/records.js';
import { hasSecretsOnDisk } from '../alloc-fs/secrets-mounts.js';
import { gapsOf, type IsolationGap } from './isolation-gap.js';

/** The directories of the allocations in a parent directory. */
export const listAllocRoots = (parent: string): readonly string[] =>
  directoriesIn(parent)
    .filter((name) => isUuid(name))
    .map((name) => join(parent, name));

/** Looks at the directories of allocations, so it also finds what an earlier agent has left. */
export async function findSecretsOnDisk(roots: readonly string[]): Promise<readonly IsolationGap[]> {
  const ids: string[] = [];
  for (const root of roots) {
    await setImmediate();
    const tasks = directoriesIn(root).filter((name) => name !== SHARED_DIR);
    if (tasks.some((task) => ifPresent(() => using(openBelow(root, [task]), hasSecretsOnDisk))))
      ids.push(basename(root).slice(0, 8));
  }
  return gapsOf('SECRETS_ON_DISK', ...ids.toSorted());
}

export function findSwappableSecrets(ids: readonly string[], proc = '/proc'): readonly IsolationGap[] {
  const linesOf = (name: string): readonly string[] =>
    existsSync(join(proc, name)) ? readFileSync(join(proc, name), 'utf8').trim().split('\n') : [];
  // The first line has the headings.
  if (linesOf('swaps').length < 2) return [];
  const mounts = linesOf('mounts').filter((line) => line.includes('/secrets tmpfs ') && !line.includes(',noswap'));
  const swappable = new Set(mounts.map((line) => line.split('/').at(-3)));
  return gapsOf('SECRETS_SWAPPABLE', ...ids.filter((id) => swappable.has(id)).map((id) => id.slice(0, 8)));
}
