import type { Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { parseCores } from '@steppe/values/internal';
import { accessSync, constants, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CGROUP_ROOT, isWritten, wordsOf } from './cgroup-files.js';
import type { CgroupHierarchy } from './cgroup-plan.js';
import { enableInRoot } from './container-root.js';
import { sumUpProtection } from './memory-protection.js';
import { inherit } from './task-cgroup.js';

const PARENT = 'nomad';
const CONTROLLERS_V1 = ['freezer', 'cpu', 'memory'];
const CONTROLLERS_V2 = ['cpu', 'memory'];

/** The cgroup version that has the controllers; `undefined` without cgroups. A hybrid system has them in version 1. */
export function findCgroupVersion(root = CGROUP_ROOT): 1 | 2 | undefined {
  if (existsSync(join(root, 'cgroup.controllers'))) return 2;
  return existsSync(join(root, 'memory')) ? 1 : undefined;
}

/**
 * Prepares the parent cgroups of tasks.
 * @throws an `Error` with the reason why this agent cannot limit tasks
 */
export function prepareCgroups({
  root = CGROUP_ROOT,
  parent = PARENT,
  logger,
}: {
  readonly root?: string | undefined;
  readonly parent?: string | undefined;
  readonly logger?: Logger;
} = {}): CgroupHierarchy {
  const version = findCgroupVersion(root);
  if (version === undefined) throw new Error(explainMissingCgroups(root));
  try {
    const cores = version === 1 ? prepareControllers(root, parent) : prepareUnified(root, parent, logger);
    return { version, root, parent, cores };
  } catch (error) {
    throw new Error(`cgroups cannot be used: ${causeOf(error, root)}`, { cause: error });
  }
}

export const hasParent = ({ version, root, parent }: CgroupHierarchy): boolean =>
  existsSync(version === 1 ? join(root, 'memory', parent) : join(root, `${parent}.slice`));

const explainMissingCgroups = (root: string): string =>
  existsSync(join(root, 'cpu')) ? missingController('memory', root) : `this system has no cgroups in ${root}`;

const missingController = (name: string, root: string): string =>
  `${root} lacks the ${name} controller: enable it in the kernel, or delegate it to the agent's container`;

function causeOf(error: unknown, root: string): string {
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'EROFS') return `${root} is mounted read-only, as in a container that is not privileged`;
  const needsRoot = code === 'EACCES' && process.getuid?.() !== 0;
  return needsRoot ? `the agent does not run as root, and may not write to ${root}` : errorMessage(error);
}

/** Like `mkdir -p`, for which Node.js reports a read-only file system as a missing path. @returns each level */
function makeLevels(root: string, path: string): readonly string[] {
  const names = path.split('/').filter((name) => name !== '');
  const levels = names.map((_, i) => join(root, ...names.slice(0, i + 1)));
  for (const directory of levels) {
    try {
      mkdirSync(directory);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
  return levels;
}

/** @returns the cores that tasks may use */
function prepareControllers(root: string, parent: string): readonly number[] {
  for (const controller of CONTROLLERS_V1) {
    if (!existsSync(join(root, controller))) throw new Error(missingController(controller, root));
    makeLevels(join(root, controller), parent);
    // The parent may be left from an agent with more privileges.
    accessSync(join(root, controller, parent), constants.W_OK);
  }
  try {
    makeLevels(join(root, 'pids'), parent);
  } catch {
    // The other limits work without this controller.
  }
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
function prepareUnified(root: string, parent: string, logger: Logger | undefined): readonly number[] {
  const available = wordsOf(join(root, 'cgroup.controllers'));
  const missing = CONTROLLERS_V2.find((name) => !available.includes(name));
  if (missing !== undefined) throw new Error(missingController(missing, root));
  // In one write, which the kernel accepts or refuses as a whole.
  const controllers = CONTROLLERS_V2.map((name) => `+${name}`).join(' ');
  const movedTo = enableInRoot(root, controllers);
  if (movedTo !== undefined) logger?.info('moved the processes of the container to limit tasks', { cgroup: movedTo });
  const slice = join(root, `${parent}.slice`);
  const parents = makeLevels(root, `${parent}.slice`);
  const leaves = ['share.slice', 'reserve.slice'].flatMap((name) => makeLevels(slice, name));
  for (const directory of [...parents, ...leaves])
    writeFileSync(join(directory, 'cgroup.subtree_control'), controllers);
  const enable = (controller: string): boolean =>
    [root, ...parents, ...leaves].every((directory) =>
      isWritten(join(directory, 'cgroup.subtree_control'), `+${controller}`),
    );
  // The other limits work without these two.
  enable('pids');
  const hasCores = enable('cpuset');
  // For the tasks that are already running.
  for (const leaf of leaves) sumUpProtection(leaf);
  const effective = join(slice, 'cpuset.cpus.effective');
  return hasCores && existsSync(effective) ? (parseCores(readFileSync(effective, 'utf8')) ?? []) : [];
}
