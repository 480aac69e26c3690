import { makeDirectoryDurablySync, processId, statOf } from '@steppe/runtime/internal';
import { readlinkSync, symlinkSync, unlinkSync } from 'node:fs';
import { dirname } from 'node:path';

/**
 * Claims the directories in which an agent keeps its state, because two agents would overwrite each other's state. A claim
 * is a symlink next to the directory whose target identifies the process; it also works on a full disk. Stale claims of
 * processes that have exited are ignored. Only Linux can tell whether a process still runs, so elsewhere nothing is
 * claimed.
 * @returns a function that releases the claims
 * @throws an error that names the directory and the process that uses it
 */
export function claimDirs(directories: readonly string[]): () => void {
  const self = identifyProcess('self');
  if (self === undefined) return () => undefined;
  const claims: string[] = [];
  const release = (): void => {
    for (const each of claims) remove(each);
  };
  try {
    for (const directory of directories) if (claim(directory, self)) claims.push(claimOf(directory));
  } catch (error) {
    release();
    throw error;
  }
  return release;
}

const claimOf = (directory: string): string => `${directory.replace(/(?<!\/)\/+$/, '')}.claim`;

/** @returns whether the directory could be claimed; on an I/O error, the startup will fail with a better message */
function claim(directory: string, self: string): boolean {
  const link = claimOf(directory);
  for (let attempt = 0; attempt < 2; attempt += 1) {
    try {
      makeDirectoryDurablySync(dirname(link));
      symlinkSync(self, link);
      return true;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') return false;
    }
    const owner = readOwner(link);
    const [pid = ''] = owner.split('-');
    if (owner !== '' && owner !== self && identifyProcess(pid) === owner) {
      throw new Error(`another agent, process ${pid}, uses ${directory}: stop it, or give each agent its own data_dir`);
    }
    remove(link);
  }
  return false;
}

function remove(link: string): void {
  try {
    unlinkSync(link);
  } catch {
    // It is already gone, or the directory is read-only; the next agent will detect that the claim is stale.
  }
}

function readOwner(link: string): string {
  try {
    return readlinkSync(link);
  } catch {
    return '';
  }
}

/** Identifies a running process, as `PID-START TIME-BOOT`, because pids are reused. `undefined` if there is none. */
function identifyProcess(pid: string): string | undefined {
  try {
    // The link `self` has the pid under which /proc knows this process, which may differ in a pid namespace.
    const id = Number(pid === 'self' ? readlinkSync('/proc/self') : pid);
    const [state = 'X'] = statOf(id) ?? [];
    const { start, boot } = processId(id);
    return state === 'Z' || state === 'X' || boot === undefined ? undefined : `${id}-${start}-${boot.slice(0, 8)}`;
  } catch {
    return undefined;
  }
}
