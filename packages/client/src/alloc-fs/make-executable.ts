import { basename, dirname } from 'node:path';
import { Directory, systemError, using } from './directory.js';
import { OWN_FOLDER, SHARED_DIR } from './records.js';
import { namesBelow, resolvePath } from './resolve-path.js';

const READ = 0o444;
const OWNER_READ_EXECUTE = 0o500;
/** Without setuid and setgid, which the execute bit would activate. */
const PERMISSION_BITS = 0o777;

/**
 * Adds execute permission wherever a command has read permission, because artifacts and templates come without it. Only
 * changes regular files without other hard links, in the task's or the shared directory. Never throws: starting the
 * command reports any problem.
 */
export function makeExecutable(taskDir: string, path: string): void {
  const allocation = dirname(taskDir);
  const names = namesBelow(allocation, path);
  if (names === undefined) return;
  const check = ([top, second]: readonly string[]): void => {
    const isOwn = top === SHARED_DIR || (top === basename(taskDir) && second !== OWN_FOLDER);
    if (!isOwn) throw systemError('EXDEV', `${path} is not a file of the task`);
  };
  try {
    const { entry } = using(Directory.open(allocation), (root) => resolvePath(root, names.join('/'), { check }));
    using(entry, ({ isLink, stats }) => {
      const wanted = stats.mode | OWNER_READ_EXECUTE | ((stats.mode & READ) >> 2);
      if (stats.isFile() && !isLink && wanted !== stats.mode) entry.chmod(wanted & PERMISSION_BITS);
    });
  } catch {
    // Missing, outside of these directories, or owned by another user.
  }
}
