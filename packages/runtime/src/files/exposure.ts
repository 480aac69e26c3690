import { lstatSync, readlinkSync, statSync, type Stats } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';

const WRITABLE_BY_OTHERS = 0o022;
const STICKY = 0o1000;
/** The limit of Linux. */
const MAX_LINKS = 40;

/** A file, directory or link that an untrusted user can change. */
export interface Exposure {
  readonly path: string;
  /** Absent if its owner is trusted, and its mode lets others write. */
  readonly owner?: number;
}

interface Trust {
  /** A user that is trusted besides root. */
  readonly uid?: number | undefined;
  /** Whether to accept directories such as `/tmp`, in which others can add entries but not replace them. */
  readonly allowsSticky?: boolean;
}

/** In a user namespace, the root directory may belong to somebody else. */
export const isRootOwner = (uid: number): boolean => uid === 0 || uid === statSync('/').uid;

/** The innermost place where an untrusted user could replace a file: the file, or a directory or link that leads to it. */
export function findExposure(file: string, { uid, allowsSticky = false }: Trust = {}): Exposure | undefined {
  for (const [path, stats] of [...walkPath(file)].toReversed()) {
    if (!isRootOwner(stats.uid) && stats.uid !== uid) return { path, owner: stats.uid };
    const isShielded = stats.isSymbolicLink() || (allowsSticky && stats.isDirectory() && (stats.mode & STICKY) !== 0);
    if ((stats.mode & WRITABLE_BY_OTHERS) !== 0 && !isShielded) return { path };
  }
  return undefined;
}

/** Yields the existing entries that the kernel passes when it resolves a path. */
function* walkPath(file: string): Generator<readonly [string, Stats]> {
  const names = resolve(file).split('/');
  let directory = '/';
  let links = 0;
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    const path = join(directory, name);
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return;
    yield [path, stats];
    if (stats.isSymbolicLink()) {
      links += 1;
      if (links > MAX_LINKS) throw new Error(`${file} has too many levels of symbolic links`);
      const target = readlinkSync(path);
      if (isAbsolute(target)) directory = '/';
      names.unshift(...target.split('/'));
    } else directory = path;
  }
}
