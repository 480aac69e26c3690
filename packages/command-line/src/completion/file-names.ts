import { readdirSync, statSync } from 'node:fs';
import type { Dirent } from 'node:fs';
import { join } from 'node:path';

/**
 * Paths that start with `start`; directories end in a slash. Hidden files only appear when their dot has been typed.
 * @param home - directory that a leading `~/` expands to
 */
export function fileNames(
  start: string,
  { home, onlyDirectories = false }: { readonly home: string; readonly onlyDirectories?: boolean },
): readonly string[] {
  const cut = start.lastIndexOf('/') + 1;
  const directory = start.slice(0, cut);
  const name = start.slice(cut);
  const path = directory.startsWith('~/') ? join(home, directory.slice(2)) : directory === '' ? '.' : directory;
  return listEntries(path)
    .filter((entry) => entry.name.startsWith(name) && (name !== '' || !entry.name.startsWith('.')))
    .map((entry) => (isDirectory(path, entry) ? `${directory}${entry.name}/` : `${directory}${entry.name}`))
    .filter((found) => !onlyDirectories || found.endsWith('/'));
}

function listEntries(directory: string): readonly Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true });
  } catch {
    return [];
  }
}

function isDirectory(parent: string, entry: Dirent): boolean {
  if (!entry.isSymbolicLink()) return entry.isDirectory();
  return statSync(join(parent, entry.name), { throwIfNoEntry: false })?.isDirectory() ?? false;
}
