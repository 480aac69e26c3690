import { closeSync, fsync, fsyncSync, mkdirSync, openSync, renameSync } from 'node:fs';
import { rename } from 'node:fs/promises';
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
 * Creates a directory and its missing parents, and flushes their names. It blocks, so that no other caller finds a
 * directory that a power cut could still remove.
 * @param mode - of each new directory, before the umask
 * @returns whether the directory is new
 */
export function makeDirectoryDurably(path: string, mode: number = 0o777): boolean {
  const directory = resolve(path);
  const outermost = mkdirSync(directory, { recursive: true, mode });
  if (outermost === undefined) return false;
  const existing = dirname(outermost);
  for (let created = directory; created.length > existing.length; created = dirname(created))
    syncDirectorySync(dirname(created));
  return true;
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
