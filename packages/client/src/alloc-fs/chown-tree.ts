import type { Directory, EntryName, FileOwner } from './directory.js';
import { ifPresent, using } from './directory.js';
import { Slices } from './listing.js';

/** Deeper directories keep their owner. Only a task creates such trees, and it owns them already. */
const MAX_DEPTH = 128;

/**
 * Gives an entry and everything below it to a user, except links, which may lead to files of the node. A directory
 * changes last, so its owner shows that its contents are done, and it is skipped from then on.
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
