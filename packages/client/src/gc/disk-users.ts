import type { AllocDirs } from '../alloc-fs/alloc-dirs.js';
import { measureTree, type TreeSize } from '../alloc-fs/measure-tree.js';

/** The size of an allocation's directory. */
export interface DiskUser extends TreeSize {
  readonly id: string;
}

/** Entries that each pass visits in all allocations together. The second pass is for those that the first left unfinished. */
const PASS_ENTRIES = [100_000, 400_000];

/** Gives each allocation an equal share of the work, so that one with countless files hides no other. */
export async function measureDiskUsers(
  ids: readonly string[],
  directories: Pick<AllocDirs, 'root'>,
  signal: AbortSignal,
): Promise<readonly DiskUser[]> {
  const users = new Map<string, DiskUser>();
  for (const entries of PASS_ENTRIES) {
    const unfinished = ids.filter((id) => users.get(id)?.isPartial !== false);
    const maxEntries = Math.floor(entries / unfinished.length);
    for (const id of unfinished) {
      users.set(id, { id, ...(await measureTree(directories.root(id), { maxEntries, signal })) });
    }
  }
  return [...users.values()];
}
