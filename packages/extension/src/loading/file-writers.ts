import type { LogFields } from '@steppe/runtime';
import { statSync, type Stats } from 'node:fs';
import { dirname } from 'node:path';

const OTHERS_WRITE = 0o002;
const GROUP_WRITES = 0o020;
const STICKY = 0o1000;

type Access = Pick<Stats, 'mode' | 'uid' | 'gid'>;

/**
 * Checks who can change a module that root is about to run, or replace it through one of its directories.
 * @param file - without symbolic links
 * @returns the fields of a warning if a certain user or group can
 * @throws if every user can
 */
export function checkWriters(
  file: string,
  isRoot = process.geteuid?.() === 0,
  accessOf: (path: string) => Access = statSync,
): LogFields | undefined {
  if (!isRoot) return undefined;
  let warning: LogFields | undefined;
  for (let path = file, below = ''; path !== below; below = path, path = dirname(path)) {
    const { mode, uid, gid } = accessOf(path);
    // In a sticky directory such as /tmp, users can replace only their own files.
    const writers = path !== file && (mode & STICKY) !== 0 ? 0 : mode;
    if ((writers & OTHERS_WRITE) !== 0) {
      throw new Error(`refusing to run ${file} as root, because every user can write to ${path}; use chmod o-w`);
    }
    if (uid !== 0) warning ??= { path, uid };
    if (gid !== 0 && (writers & GROUP_WRITES) !== 0) warning ??= { path, gid };
  }
  return warning;
}
