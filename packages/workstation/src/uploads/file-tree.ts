import { lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';

/** A file, directory or symlink, with its absolute path on this machine. The target of a symlink is absolute too. */
export type TreeEntry =
  | { readonly type: 'directory'; readonly path: string }
  | FileEntry
  | { readonly type: 'symlink'; readonly path: string; readonly target: string };

interface FileEntry {
  readonly type: 'file';
  readonly path: string;
  readonly size: number;
  readonly isExecutable: boolean;
  /** For a file that only the upload has at this path. */
  readonly content?: Buffer;
}

export const readEntry = ({ path, content }: FileEntry): Buffer => content ?? readFileSync(path);

/** The entries to pack, and the directory that their names are relative to. */
export interface FileTree {
  readonly root: string;
  readonly entries: readonly TreeEntry[];
}

export interface Listing extends FileTree {
  /** Paths of private files, sockets and devices. */
  readonly omitted: readonly string[];
}

/** Whether a file or directory is left out of uploads, because it usually holds credentials. */
export const isPrivateName = (name: string): boolean =>
  /^\.(?:git|npmrc|yarnrc\.yml|envrc)$|^\.env[._-]|\.env$/i.test(name);

/** A relative path with `/` on every system. */
export const relativeName = (from: string, to: string): string => relative(from, to).replaceAll(sep, '/');

export function isWithin(directory: string, path: string): boolean {
  const name = relativeName(directory, path);
  return name !== '..' && !name.startsWith('../') && !isAbsolute(name);
}

/** Lists everything below a directory. It follows no symlinks. @param isWanted - lists a private file after all */
export function listTree(
  root: string,
  isIgnored?: (path: string, isDirectory: boolean) => boolean,
  isWanted?: (path: string) => boolean,
): Listing {
  const entries: TreeEntry[] = [];
  const omitted: string[] = [];
  const visit = (directory: string): void => {
    for (const name of readdirSync(directory).toSorted()) {
      const path = join(directory, name);
      const stats = lstatSync(path);
      if (isIgnored?.(path, stats.isDirectory()) === true) continue;
      if (isPrivateName(name) && (name === '.git' || isWanted?.(path) !== true)) omitted.push(path);
      else if (stats.isFile())
        entries.push({ type: 'file', path, size: stats.size, isExecutable: (stats.mode & 0o100) !== 0 });
      else if (stats.isSymbolicLink())
        entries.push({ type: 'symlink', path, target: resolve(directory, readlinkSync(path)) });
      else if (stats.isDirectory()) {
        entries.push({ type: 'directory', path });
        visit(path);
      } else omitted.push(path);
    }
  };
  visit(root);
  return { root, entries, omitted };
}

/** The relative target of a symlink. It has `..` only at its start, as nodes require. */
export const linkText = ({ path, target }: Extract<TreeEntry, { type: 'symlink' }>): string =>
  relativeName(dirname(path), target) || '.';

/** @throws an `Error` for a symlink whose target is in none of the directories */
export function refuseOutsideLinks(entries: readonly TreeEntry[], directories: readonly string[]): void {
  for (const entry of entries) {
    if (entry.type !== 'symlink' || directories.some((directory) => isWithin(directory, entry.target))) continue;
    throw new Error(
      `the symlink ${entry.path} points to ${entry.target}, outside of the upload; replace it with a copy`,
    );
  }
}
