import { lstatSync, readdirSync, readlinkSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';

/**
 * @throws an `Error` if a symbolic link below the directory could lead out of it, now or after another artifact has been
 * unpacked over it
 */
export function refuseOutsideLinks(directory: string, at: readonly string[] = []): void {
  for (const entry of readdirSync(join(directory, ...at), { withFileTypes: true })) {
    const names = [...at, entry.name];
    if (entry.isDirectory()) refuseOutsideLinks(directory, names);
    else if (entry.isSymbolicLink() && !staysInside(directory, at, readlinkSync(join(directory, ...names)))) {
      throw new Error(`artifact includes symlink that resolves outside of sandbox: ${names.join('/')}`);
    }
  }
}

/**
 * `..` may only leave real directories, which no later artifact can replace. Any other name could become a symlink, and
 * `link/..` is not its lexical parent. Symlinks that all follow this rule cannot escape in any combination.
 */
function staysInside(directory: string, from: readonly string[], target: string): boolean {
  const reached = [...from];
  const parts = target.split('/').filter((part) => part !== '' && part !== '.');
  for (const part of parts.slice(0, parts.lastIndexOf('..') + 1)) {
    if (part === '..') {
      if (reached.pop() === undefined) return false;
      continue;
    }
    reached.push(part);
    if (lstatSync(join(directory, ...reached), { throwIfNoEntry: false })?.isDirectory() !== true) return false;
  }
  return !isAbsolute(target);
}
