import { requireMountsBelow } from '@steppe/runtime/internal';
import { readFileSync } from 'node:fs';
import { Directory, hasCode, using, type Entry } from './directory.js';
import { Slices } from './listing.js';

export interface TreeSize {
  /** Allocated bytes. Each hard link of a file counts for an equal share. */
  readonly bytes: number;
  readonly entries: number;
  /** Whether a part was too large, too deep or unreadable, so that the numbers are lower bounds. */
  readonly isPartial: boolean;
}

export interface MeasureOptions {
  readonly maxEntries: number;
  readonly signal: AbortSignal;
}

/** Each level holds two descriptors. */
const MAX_DEPTH = 64;
const BLOCK_BYTES = 512;

/**
 * Measures a directory that tasks are changing. Follows no link, enters no mount and opens no file. Never rejects.
 * @param path - see {@link Directory.open}
 */
export async function measureTree(path: string, { maxEntries, signal }: MeasureOptions): Promise<TreeSize> {
  const size = { bytes: 0, entries: 0, isPartial: false };
  const slices = new Slices();
  let ownMount: string | undefined;

  async function visit(open: () => Directory, depth: number): Promise<void> {
    try {
      await using(open(), async (directory) => {
        const mount = readMountId(directory);
        ownMount ??= mount;
        if (mount === ownMount) await addEntries(directory, depth);
      });
    } catch (error) {
      if (!hasCode(error, 'ENOENT', 'ENOTDIR')) size.isPartial = true;
    }
  }

  async function addEntries(directory: Directory, depth: number): Promise<void> {
    for (const name of directory.names()) {
      if (size.entries >= maxEntries || depth === MAX_DEPTH || signal.aborted) {
        size.isPartial = true;
        return;
      }
      size.entries += 1;
      await slices.step();
      const stats = directory.lstat(name);
      if (stats === undefined) continue;
      const links = stats.isDirectory() ? 1 : Math.max(1, stats.nlink);
      size.bytes += (stats.blocks * BLOCK_BYTES) / links;
      if (stats.isDirectory()) await visit(() => directory.directory(name), depth + 1);
    }
  }

  await requireMountsBelow(path).then(
    () => visit(() => Directory.open(path), 0),
    () => (size.isPartial = true),
  );
  return size;
}

/** The device alone does not reveal a bind mount from the same file system. */
function readMountId({ pinnedPath, stats }: Entry): string {
  const info = process.platform === 'linux' ? readFileSync(pinnedPath.replace('/fd/', '/fdinfo/'), 'latin1') : '';
  return /^mnt_id:\t\d+/m.exec(info)?.[0] ?? `${stats.dev}`;
}
