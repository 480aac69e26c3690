// Gives received files their owners, modes and times.
import { fchmodSync, fchownSync, futimesSync, lchownSync, lutimesSync, symlinkSync, utimesSync } from 'node:fs';
import { hasCode, type Directory, type FileOwner } from '../directory.js';

export const SETUID_AND_SETGID = 0o6000;

export interface Attributes extends FileOwner {
  readonly mode: number;
  readonly mtimeMs: number;
}

/** The sender chooses the content and the owner, so a setuid or setgid bit would let it run code as any user. */
export function finishFile(descriptor: number, attributes: Attributes): void {
  chownIfPermitted(() => fchownSync(descriptor, attributes.uid, attributes.gid));
  fchmodSync(descriptor, attributes.mode & ~SETUID_AND_SETGID);
  futimesSync(descriptor, timeOf(attributes), timeOf(attributes));
}

/** A directory gets its attributes last, because new entries change its time and need its permissions. */
export function finishDirectory(directory: Directory, attributes: Attributes): void {
  chownIfPermitted(() => directory.chown(attributes));
  directory.chmod(attributes.mode);
  utimesSync(directory.pinnedPath, timeOf(attributes), timeOf(attributes));
}

export function createSymlink(path: Buffer, entry: Attributes & { readonly target: Buffer }): void {
  symlinkSync(entry.target, path);
  chownIfPermitted(() => lchownSync(path, entry.uid, entry.gid));
  lutimesSync(path, timeOf(entry), timeOf(entry));
}

/** Files stay the agent's if it is not root, or if its user namespace lacks the id. */
function chownIfPermitted(chown: () => void): void {
  try {
    chown();
  } catch (error) {
    if (!hasCode(error, 'EPERM', 'EINVAL')) throw error;
  }
}

/**
 * Seconds as a string, because Node.js replaces a negative number with the current time. It truncates to microseconds,
 * so half a microsecond is added against rounding errors.
 */
const timeOf = ({ mtimeMs }: Attributes): string => `${(Math.round(mtimeMs * 1e3) + (mtimeMs < 0 ? 0 : 0.5)) / 1e6}`;
