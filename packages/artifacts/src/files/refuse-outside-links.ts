import { displayPath, type BytePath } from '@steppe/runtime/internal';
import { readlinkSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { bytePath, bytesOf, namesOf, readStats, walk } from './byte-path.js';

/**
 * @throws an `Error` if a symbolic link below the directory could lead out of it, now or after another artifact has been
 * unpacked over it
 */
export function refuseOutsideLinks(directory: string): void {
  const root = bytePath(directory);
  walk(root, (path, entry) => {
    if (!entry.isSymbolicLink()) return;
    const name = path.slice(root.length + 1);
    if (!staysInside(root, namesOf(name).slice(0, -1), readlinkSync(bytesOf(path), 'latin1'))) throw outsideLink(name);
  });
}

export const outsideLink = (name: BytePath): Error =>
  new Error(`artifact includes symlink that resolves outside of sandbox: ${displayPath(name)}`);

/**
 * `..` may only leave real directories, which no later artifact can replace. Any other name could become a symlink, and
 * `link/..` is not its lexical parent. Symlinks that all follow this rule cannot escape in any combination.
 */
function staysInside(root: BytePath, from: readonly BytePath[], target: BytePath): boolean {
  const reached = [...from];
  const parts = namesOf(target);
  for (const part of parts.slice(0, parts.lastIndexOf('..') + 1)) {
    if (part === '..') {
      if (reached.pop() === undefined) return false;
      continue;
    }
    reached.push(part);
    if (readStats([root, ...reached].join('/'))?.isDirectory() !== true) return false;
  }
  return !isAbsolute(target);
}
