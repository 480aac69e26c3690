import type { HostVolume } from '@steppe/domain';
import { requireMounts } from '@steppe/runtime/internal';
import { realpath, stat } from 'node:fs/promises';
import type { AllocDirs } from '../alloc-fs/alloc-dirs.js';
import { measureTree, type TreeSize } from '../alloc-fs/measure-tree.js';

/** The size of the directory of an allocation or a host volume. */
export interface DiskUser extends TreeSize {
  readonly kind: 'allocation' | 'host volume';
  /** The ID of the allocation, or the name of the volume. */
  readonly id: string;
}

type Tree = Pick<DiskUser, 'kind' | 'id'> & { readonly path: string };

/** Entries that each pass visits in all directories together. The second pass is for those that the first left unfinished. */
const PASS_ENTRIES = [100_000, 400_000];

/**
 * Measures the allocations, and the writable host volumes on their file system. Each gets an equal share of the work, so
 * that one with countless files hides no other.
 */
export async function measureDiskUsers(
  ids: readonly string[],
  volumes: Readonly<Record<string, HostVolume>>,
  { allocRoot, directories }: { readonly allocRoot: string; readonly directories: Pick<AllocDirs, 'root'> },
  signal: AbortSignal,
): Promise<readonly DiskUser[]> {
  const trees: Tree[] = ids.map((id) => ({ kind: 'allocation', id, path: directories.root(id) }));
  const disk = await locate(allocRoot);
  for (const [id, { path, readOnly }] of Object.entries(volumes)) {
    const found = readOnly ? undefined : await locate(path);
    if (found !== undefined && found.device === disk?.device) trees.push({ kind: 'host volume', id, path: found.path });
  }
  const users = new Map<Tree, DiskUser>();
  for (const entries of PASS_ENTRIES) {
    const unfinished = trees.filter((tree) => users.get(tree)?.isPartial !== false);
    const maxEntries = Math.floor(entries / unfinished.length);
    for (const tree of unfinished) {
      const { kind, id, path } = tree;
      users.set(tree, { kind, id, ...(await measureTree(path, { maxEntries, signal })) });
    }
  }
  return [...users.values()];
}

/** Resolves to `undefined` for a directory that is gone, or on a mount that does not answer. */
async function locate(path: string): Promise<{ readonly path: string; readonly device: number } | undefined> {
  try {
    await requireMounts(path);
    return { path: await realpath(path), device: (await stat(path)).dev };
  } catch {
    return undefined;
  }
}
