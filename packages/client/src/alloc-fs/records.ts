import { basename, dirname, join } from 'node:path';

/**
 * Name of the agent's private directory next to the allocations. The name is also reserved in each task
 * directory, because `migrations/` reads records from there.
 */
export const OWN_FOLDER = '.steppe';

/** Name of the directory that the tasks of an allocation share. No task can have it. */
export const SHARED_DIR = 'alloc';

/** Name of the directory beside a task's `secrets` in which Nomad's tools expect its Vault token. */
export const PRIVATE_DIR = 'private';

/** The agent's private directory. @param allocations - the directory that contains all allocations */
export const privateDirectory = (allocations: string): string => join(allocations, OWN_FOLDER);

/** Contains the records of all allocations, by id. */
export const recordsRoot = (allocations: string): string => join(privateDirectory(allocations), 'tasks');

/**
 * Where the agent and its drivers keep their records about a task. No task can reach it, and it is removed together
 * with the allocation. Create it with mode 0700, including its parents.
 */
export function recordsDirectory(taskDir: string): string {
  const allocation = dirname(taskDir);
  return join(recordsRoot(dirname(allocation)), basename(allocation), basename(taskDir));
}

/** Has an entry for each artifact that was put into a task's directories, and that the task may have changed since. */
export const placementsDirectory = (taskDir: string): string => join(recordsDirectory(taskDir), 'placed');
