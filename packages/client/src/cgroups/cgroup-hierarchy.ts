import { errorMessage, parseCores } from '@steppe/domain';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CgroupHierarchy } from './cgroup-plan.js';
import { inherit } from './task-cgroup.js';

const ROOT = '/sys/fs/cgroup';
const PARENT = 'nomad';
const CONTROLLERS_V1 = ['freezer', 'cpu', 'memory'];
const CONTROLLERS_V2 = ['cpu', 'memory'];

/** The cgroup version that has the controllers; `undefined` without cgroups. A hybrid system has them in version 1. */
export function cgroupVersion(root = ROOT): 1 | 2 | undefined {
  if (existsSync(join(root, 'cgroup.controllers'))) return 2;
  return existsSync(join(root, 'memory')) ? 1 : undefined;
}

/**
 * Prepares the parent cgroups of tasks.
 * @throws an `Error` with the reason why this agent cannot limit tasks
 */
export function prepareCgroups({
  root = ROOT,
  parent = PARENT,
}: {
  readonly root?: string | undefined;
  readonly parent?: string | undefined;
} = {}): CgroupHierarchy {
  const version = cgroupVersion(root);
  if (version === undefined) throw new Error('this system has no cgroups');
  try {
    const cores = version === 1 ? prepareControllers(root, parent) : prepareUnified(root, parent);
    return { version, root, parent, cores };
  } catch (error) {
    throw new Error(`cgroups cannot be used: ${errorMessage(error)}`, { cause: error });
  }
}

/** @returns the cores that tasks may use */
function prepareControllers(root: string, parent: string): readonly number[] {
  for (const controller of CONTROLLERS_V1) mkdirSync(join(root, controller, parent), { recursive: true });
  if (!existsSync(join(root, 'cpuset'))) return [];
  // A new cpuset has no CPUs and no memory nodes, so no process could join it.
  for (const directory of [parent, join(parent, 'reserve'), join(parent, 'share')]) {
    const path = join(root, 'cpuset', directory);
    mkdirSync(path, { recursive: true });
    for (const file of ['cpuset.mems', 'cpuset.cpus']) inherit(path, file);
  }
  const cores = readFileSync(join(root, 'cpuset', parent, 'cpuset.cpus'), 'utf8').trim();
  // Another program may have left it with fewer.
  writeFileSync(join(root, 'cpuset', parent, 'reserve', 'cpuset.cpus'), cores);
  return parseCores(cores) ?? [];
}

/**
 * A controller is available in a cgroup only if all its ancestors enable it.
 * @returns the cores that tasks may use
 */
function prepareUnified(root: string, parent: string): readonly number[] {
  const slice = join(root, `${parent}.slice`);
  const leaves = ['share.slice', 'reserve.slice'].map((name) => join(slice, name));
  let hasCores = true;
  for (const directory of [root, slice, ...leaves]) {
    mkdirSync(directory, { recursive: true });
    for (const controller of CONTROLLERS_V2) writeFileSync(join(directory, 'cgroup.subtree_control'), `+${controller}`);
    try {
      writeFileSync(join(directory, 'cgroup.subtree_control'), '+cpuset');
    } catch {
      // Only tasks with reserved cores need it.
      hasCores = false;
    }
  }
  const effective = join(slice, 'cpuset.cpus.effective');
  return hasCores && existsSync(effective) ? (parseCores(readFileSync(effective, 'utf8')) ?? []) : [];
}
