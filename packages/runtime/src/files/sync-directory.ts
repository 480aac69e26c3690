import { closeSync, fsync, fsyncSync, mkdirSync, openSync, renameSync } from 'node:fs';
import { mkdir, rename } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { promisify } from 'node:util';

/** Windows and some network file systems cannot flush a directory, nor can a user who may only write to it. */
const UNSUPPORTED: ReadonlySet<unknown> = new Set(['EISDIR', 'EPERM', 'EACCES', 'EINVAL', 'ENOTSUP', 'EBADF']);

/** Flushes the entries of a directory, so that created, renamed and removed files survive a power cut. */
export async function syncDirectory(path: string): Promise<void> {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, 'r');
    await promisify(fsync)(descriptor);
  } catch (error) {
    if (!UNSUPPORTED.has((error as NodeJS.ErrnoException).code)) throw error;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/** The blocking form of {@link syncDirectory}. */
export function syncDirectorySync(path: string): void {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, 'r');
    fsyncSync(descriptor);
  } catch (error) {
    if (!UNSUPPORTED.has((error as NodeJS.ErrnoException).code)) throw error;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/**
 * Creates a directory and its missing parents, and flushes their names. It also flushes the name of a directory that
 * exists, because a concurrent call may just have created it.
 * @param mode - the mode of each new directory, before the umask
 */
export async function makeDirectoryDurably(path: string, mode: number = 0o777): Promise<void> {
  const directory = resolve(path);
  const outermost = await mkdir(directory, { recursive: true, mode });
  for (const parent of listParents(directory, outermost ?? directory)) await syncDirectory(parent);
}

/** The blocking form of {@link makeDirectoryDurably}. @returns whether the directory is new */
export function makeDirectoryDurablySync(path: string, mode: number = 0o777): boolean {
  const directory = resolve(path);
  const outermost = mkdirSync(directory, { recursive: true, mode });
  if (outermost === undefined) return false;
  for (const parent of listParents(directory, outermost)) syncDirectorySync(parent);
  return true;
}

/** The directories that hold the names from `directory` up to `outermost`. */
function listParents(directory: string, outermost: string): readonly string[] {
  const parent = dirname(directory);
  return directory.length <= outermost.length ? [parent] : [parent, ...listParents(parent, outermost)];
}

/** Renames a file or directory whose content has been flushed, and flushes the new name. */
export async function renameDurably(from: string, to: string): Promise<void> {
  await rename(from, to);
  await syncDirectory(dirname(to));
}

/** The blocking form of {@link renameDurably}. */
export function renameDurablySync(from: string, to: string): void {
  renameSync(from, to);
  syncDirectorySync(dirname(to));
}
