import { ifPresent, using, type Directory, type EntryName, type FileOwner } from './directory.js';
import { Slices } from './listing.js';

/** Deeper directories keep their owner. Only a task creates such trees, and it owns them already. */
const MAX_DEPTH = 128;

/**
 * Changes the owner of a tree, skipping links, which may lead to host files. A directory changes last, so its owner
 * marks its contents as done, and later calls skip it.
 */
export const chownTree = (parent: Directory, name: EntryName, owner: FileOwner): Promise<void> =>
  chownEntry(parent, name, { owner, slices: new Slices(), depth: 0 });

interface Walk {
  readonly owner: FileOwner;
  readonly slices: Slices;
  readonly depth: number;
}

async function chownEntry(parent: Directory, name: EntryName, walk: Walk): Promise<void> {
  const { owner, slices, depth } = walk;
  await slices.step();
  const directory = ifPresent(() => parent.directory(name));
  const entry = directory ?? ifPresent(() => parent.entry(name));
  if (entry === undefined) return;
  await using(entry, async () => {
    if (entry.isLink || entry.stats.uid === owner.uid || depth > MAX_DEPTH) return;
    if (directory !== undefined) {
      for (const inner of directory.names()) await chownEntry(directory, inner, { ...walk, depth: depth + 1 });
    }
    entry.chown(owner);
  });
}
