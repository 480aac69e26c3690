import { isAbsolute, relative, sep } from 'node:path';
import { MAX_LEVELS, systemError, type Directory, type Entry } from './directory.js';

/** The limits of Linux. */
const MAX_LINKS = 40;
const MAX_PATH_BYTES = 4_096;

export interface ResolvedPath {
  /** Never a symlink. The caller closes it. */
  readonly entry: Entry;
  /** Its path below the root, without symlinks. */
  readonly names: readonly string[];
}

export interface ResolveOptions {
  /** Creates missing directories, the last component included. */
  readonly create?: boolean;
  /** Bounds the work of the lookup, in path components; default 256. */
  readonly maxSteps?: number;
  /** Called with each path that the lookup is about to enter; may throw to refuse it. */
  readonly check?: (names: readonly string[]) => void;
}

/**
 * Looks up a path below a directory. The kernel follows no symlink on the way: their targets are read and looked up in
 * the same way, so the result is below the root even if a task changes the tree meanwhile.
 * @throws EXDEV if the path or a symlink leads out of the root; ENOENT, ENOTDIR, ELOOP, ENAMETOOLONG, EINVAL
 */
export function resolvePath(root: Directory, path: string, options: ResolveOptions = {}): ResolvedPath {
  const { create, check, maxSteps = MAX_LEVELS } = options;
  if (Buffer.byteLength(path) >= MAX_PATH_BYTES) throw systemError('ENAMETOOLONG', 'the path is too long');
  const names: string[] = [];
  const opened: Directory[] = [];
  const leave = (): void => {
    if (names.pop() === undefined) throw systemError('EXDEV', `${path} leads out of ${root.shownPath}`);
    opened.pop()?.close();
  };
  try {
    const left = componentsOf(path);
    for (let steps = 0, links = 0; ; steps += 1) {
      if (steps > maxSteps || links > MAX_LINKS) throw systemError('ELOOP', `${path} has too many links or levels`);
      const here = opened.at(-1) ?? root;
      const name = left.shift();
      if (name === undefined) return { entry: here.descend([]), names };
      if (name === '..') {
        leave();
        continue;
      }
      check?.([...names, name]);
      if (create === true) here.mkdir(name, 0o755);
      const found = here.lstat(name);
      if (found?.isSymbolicLink() === true) {
        links += 1;
        const target = here.readLink(name);
        if (isAbsolute(target)) while (names.length > 0) leave();
        left.unshift(...componentsOf(isAbsolute(target) ? relative(root.shownPath, target) : target));
      } else if (left.length === 0 && found?.isDirectory() === false) {
        return { entry: requireNoSymlink(here.entry(name)), names: [...names, name] };
      } else {
        opened.push(here.directory(name));
        names.push(name);
      }
    }
  } finally {
    for (const directory of opened) directory.close();
  }
}

/** The components of a path below a directory, lexically; `undefined` if it is not below it. */
export function namesBelow(directory: string, path: string): readonly string[] | undefined {
  const way = relative(directory, path);
  const names = componentsOf(way);
  return names[0] === '..' || isAbsolute(way) ? undefined : names;
}

const componentsOf = (path: string): string[] => path.split(sep).filter((name) => name !== '' && name !== '.');

/** A task may have replaced the entry since it was checked. */
function requireNoSymlink(entry: Entry): Entry {
  if (!entry.stats.isSymbolicLink()) return entry;
  entry.close();
  throw systemError('ELOOP', `${entry.shownPath} has changed during the lookup`);
}
