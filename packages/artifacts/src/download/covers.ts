import { realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

/** A path that appears empty, or one inside such a directory that stays visible. */
export interface Cover {
  readonly path: string;
  readonly isHidden: boolean;
}

interface Visibility {
  readonly hidden: readonly string[];
  /** The innermost of the hidden and shown paths decides. A path that is both is shown. */
  readonly shown: readonly string[];
  /** The directories above these are not hidden, because a program loads its modules from any of them. */
  readonly programs: readonly string[];
}

/** Finds the existing paths at which the visibility changes, innermost first. */
export function findCovers({ hidden, shown, programs }: Visibility): readonly Cover[] {
  const needed = findUnhidden(hidden, programs);
  const wanted = new Map<string, boolean>();
  for (const path of hidden.flatMap(resolveLinks)) {
    // A download has its own `/dev`.
    if (!isInside(path, '/dev') && !needed.includes(path)) wanted.set(path, true);
  }
  for (const path of shown) {
    for (const target of resolveLinks(path)) {
      wanted.set(target, false);
      // If the path is a link, that may be in a hidden directory too.
      for (const parent of resolveLinks(dirname(path))) wanted.set(join(parent, basename(path)), false);
    }
  }
  const covers: Cover[] = [];
  for (const [path, isHidden] of [...wanted].toSorted(([a], [b]) => a.length - b.length)) {
    const outer = covers.find((cover) => isInside(path, cover.path));
    if (isHidden !== (outer?.isHidden ?? false)) covers.unshift({ path, isHidden });
  }
  return covers;
}

/** The directories that cannot be hidden, because they contain one of the programs. */
export function findUnhidden(hidden: readonly string[], programs: readonly string[]): readonly string[] {
  const files = programs.flatMap(resolveLinks);
  return hidden.flatMap(resolveLinks).filter((path) => files.some((file) => isInside(file, path)));
}

const isInside = (path: string, directory: string): boolean => path.startsWith(join(directory, '/'));

function resolveLinks(path: string): readonly string[] {
  try {
    return [realpathSync(path)];
  } catch {
    // A download cannot reach a path that the agent cannot reach.
    return [];
  }
}
