import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deferCleanup } from './cleanup.js';

/**
 * Creates an empty directory, which is removed after the test file, or outside Jest when the process exits.
 * @returns a path without symbolic links
 */
export function createTempDirectory(parent: string = tmpdir()): string {
  const path = realpathSync(mkdtempSync(join(parent, 'steppe-')));
  deferCleanup(() => removeDirectory(path));
  return path;
}

/** Removes a directory that agents have used, with the `secrets` mounts of the tasks that they have left running. */
export function removeDirectory(path: string): void {
  if (!existsSync(path)) return;
  const table = process.platform === 'linux' ? readFileSync('/proc/self/mounts', 'utf8') : '';
  const prefix = `${realpathSync(path)}/`;
  const mounts = table
    .split('\n')
    .map((line) => (line.split(' ')[1] ?? '').replaceAll('\\040', ' '))
    .filter((mountPoint) => mountPoint.startsWith(prefix));
  if (mounts.length > 0) spawnSync('umount', ['--lazy', ...mounts.toReversed()]);
  rmSync(path, { recursive: true, force: true, maxRetries: 5 });
}
