import { lstatSync, mkdirSync, readdirSync, renameSync } from 'node:fs';
import { basename, join } from 'node:path';

/**
 * Finds the wanted part of unpacked files. @param part - path in the directory, whose names may contain `*`; empty for
 * everything
 * @returns a directory that contains just that part. Links in it are refused, because they could lead to the other parts
 */
export function selectPart(directory: string, part: string): string {
  if (part === '') return directory;
  let found = directory;
  for (const pattern of part.split('/')) found = join(found, onlyMatch(found, pattern, part));
  refuseLinks(found);
  if (lstatSync(found).isDirectory()) return found;
  const own = `${directory}-part`;
  mkdirSync(own);
  renameSync(found, join(own, basename(found)));
  return own;
}

function onlyMatch(directory: string, pattern: string, part: string): string {
  const expression = new RegExp(`^${pattern.replace(/[\\^$+?.()|[\]{}]/g, '\\$&').replaceAll('*', '.*')}$`, 's');
  const names = lstatSync(directory).isDirectory() ? readdirSync(directory) : [];
  const [name, ...others] = names.filter((each) => each === pattern || expression.test(each));
  if (name === undefined) throw new Error(`subdir "${part}" not found`);
  if (others.length > 0) throw new Error(`subdir "${part}" matches multiple paths`);
  return name;
}

function refuseLinks(path: string): void {
  const found = lstatSync(path);
  if (found.isSymbolicLink()) throw new Error('copying of symlinks is disabled');
  if (found.isDirectory()) for (const name of readdirSync(path)) refuseLinks(join(path, name));
}
