import { closeSync, fsync, fsyncSync, openSync, renameSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import { dirname } from 'node:path';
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
