import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Directory, using } from './directory.js';
import { recordsDirectory } from './records.js';
import { namesBelow, resolvePath } from './resolve-path.js';

/** Levels and symlinks in one path. */
const MAX_STEPS = 32;

/**
 * Records that a container mounts a path, if that is a regular file of the allocation. Such a mount holds the inode, so
 * the container would never see a file that replaces it. The record lasts as long as the allocation.
 */
export function recordMountedFile(taskDirectory: string, path: string): void {
  const names = regularFileAt(dirname(taskDirectory), path);
  if (names === undefined) return;
  const record = recordOf(taskDirectory, names);
  mkdirSync(dirname(record), { recursive: true, mode: 0o700 });
  writeFileSync(record, '');
}

/**
 * Whether any task of the allocation has bind-mounted this single file.
 * @param path - absolute, without symlinks
 */
export function isMountedFile(taskDirectory: string, path: string): boolean {
  const names = namesBelow(dirname(taskDirectory), path);
  return names !== undefined && existsSync(recordOf(taskDirectory, names));
}

function regularFileAt(allocation: string, path: string): readonly string[] | undefined {
  const written = namesBelow(allocation, path);
  if (written === undefined) return undefined;
  try {
    const { entry, names } = using(Directory.open(allocation), (root) =>
      resolvePath(root, written.join('/'), { maxSteps: MAX_STEPS }),
    );
    return using(entry, ({ stats }) => (stats.isFile() ? names : undefined));
  } catch {
    // Mounting it reports the error.
    return undefined;
  }
}

const recordOf = (taskDirectory: string, names: readonly string[]): string =>
  join(
    dirname(recordsDirectory(taskDirectory)),
    `mounted-${createHash('sha256').update(names.join('/')).digest('hex')}`,
  );
