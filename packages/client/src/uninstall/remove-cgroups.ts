import type { Clock } from '@steppe/runtime';
import { existsSync, rmdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { CGROUP_ROOT, subtreeOf, wordsOf } from '../cgroups/cgroup-files.js';
import { findCgroupVersion } from '../cgroups/cgroup-hierarchy.js';
import { endCgroup } from '../cgroups/task-cgroup.js';
import { parentCgroup } from '../cgroups/task-cgroups.js';

/** The freezer is first, as in the plan of a task. */
const CONTROLLERS_V1 = ['freezer', 'cpu', 'memory', 'pids', 'cpuset'];

/** Ends the cgroups of these allocations, and removes their parent unless others use it. @returns what was kept */
export async function removeCgroups(
  parent: string,
  allocIds: readonly string[],
  clock: Clock,
): Promise<readonly string[]> {
  const version = findCgroupVersion();
  if (version === undefined) return [];
  const slice = parentCgroup(parent) ?? 'nomad.slice';
  const paths = version === 2 ? [slice] : CONTROLLERS_V1.map((name) => join(name, slice.replace(/\.slice$/, '')));
  const parents = paths.map((path) => join(CGROUP_ROOT, path)).filter((path) => existsSync(path));
  const all = parents.flatMap(subtreeOf);
  for (const name of new Set(all.map((path) => basename(path)))) {
    if (!allocIds.some((id) => name.startsWith(`${id}.`))) continue;
    await endCgroup({ version, folders: all.filter((path) => basename(path) === name), files: [] }, clock);
  }
  const rest = parents.flatMap(subtreeOf);
  const isUnused = (path: string): boolean =>
    (parents.includes(path) || /^(?:share|reserve)(?:\.slice)?$/.test(basename(path))) &&
    wordsOf(join(path, 'cgroup.procs')).length === 0;
  try {
    if (rest.every(isUnused)) for (const path of rest) rmdirSync(path);
  } catch {
    // Another agent has just started a task, or the cgroups are read-only.
  }
  return parents.filter((path) => existsSync(path)).map((path) => `${path}: a cgroup that others use`);
}
