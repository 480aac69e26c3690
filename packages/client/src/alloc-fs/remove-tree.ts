import { requireMountsBelow } from '@steppe/runtime/internal';
import { randomUUID } from 'node:crypto';
import { basename, dirname } from 'node:path';
import { Directory, hasCode, ifPresent, systemError, using, type EntryName } from './directory.js';
import { Slices } from './listing.js';

/** Directories that are open at once. Deeper ones are moved to the top first, so any depth can be removed. */
const MAX_OPEN = 32;
/** A process that is exiting may write files while its directory is removed. */
const ATTEMPTS = 5;
const OWNER_ALL = 0o700;

interface Removal {
  readonly top: Directory;
  /** Names in `top` of the directories that were moved there. */
  readonly hoisted: string[];
  readonly slices: Slices;
}

/**
 * Removes an entry with everything below it, if it exists.
 * @throws EBUSY at a mount point, which it does not enter; MOUNT_NOT_ANSWERING
 */
export async function removeTree(parent: Directory, name: EntryName): Promise<void> {
  await requireMountsBelow(`${parent.shownPath}/${name.toString()}`);
  for (let attempts = 0; !(await removeLeaf(parent, name)); attempts += 1) {
    if (attempts === ATTEMPTS) {
      throw systemError('ENOTEMPTY', `a program keeps writing to ${parent.shownPath}/${name.toString()}`);
    }
    await withDirectory(parent, name, async (top) => {
      const removal: Removal = { top, hoisted: [], slices: new Slices() };
      await emptyDirectory(top, 0, removal);
      for (let next = removal.hoisted.pop(); next !== undefined; next = removal.hoisted.pop()) {
        await removeEntry(top, next, 0, removal);
      }
    });
  }
}

async function emptyDirectory(directory: Directory, depth: number, removal: Removal): Promise<void> {
  for (const name of directory.names()) await removeEntry(directory, name, depth, removal);
}

async function removeEntry(parent: Directory, name: EntryName, depth: number, removal: Removal): Promise<void> {
  await removal.slices.step();
  if (await removeLeaf(parent, name)) return;
  await withDirectory(parent, name, async (directory) => {
    if (depth < MAX_OPEN) return emptyDirectory(directory, depth + 1, removal);
    const hoisted = randomUUID();
    ifPresent(() => parent.rename(name, removal.top, hoisted));
    removal.hoisted.push(hoisted);
  });
  await removeLeaf(parent, name);
}

/** Removes a file or an empty directory. @returns whether the entry is gone */
async function removeLeaf(parent: Directory, name: EntryName): Promise<boolean> {
  try {
    if (parent.lstat(name)?.isDirectory() === true) await parent.rmdir(name);
    else await parent.unlink(name);
    return true;
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return true;
    // The last two mean that a task has just replaced the entry.
    if (hasCode(error, 'ENOTEMPTY', 'EEXIST', 'ENOTDIR', 'EISDIR')) return false;
    throw error;
  }
}

async function withDirectory(
  parent: Directory,
  name: EntryName,
  action: (directory: Directory) => Promise<void>,
): Promise<void> {
  const directory = ifPresent(() => parent.directory(name));
  if (directory === undefined) return;
  await using(directory, () => {
    // An agent without root cannot empty a read-only directory, such as Go's module cache.
    if ((directory.stats.mode & OWNER_ALL) !== OWNER_ALL) directory.chmod(OWNER_ALL);
    return action(directory);
  });
}

/** {@link removeTree} for a path whose parents no task can change. */
export async function removePath(path: string): Promise<void> {
  const parent = ifPresent(() => Directory.open(dirname(path)));
  if (parent !== undefined) await using(parent, () => removeTree(parent, basename(path)));
}
