import type { BytePath } from '@steppe/runtime/internal';
import { wildcardMatcher } from '@steppe/values/internal';
import { chmodSync, lstatSync, mkdirSync, renameSync, type Stats } from 'node:fs';
import { basename, dirname } from 'node:path';
import { bytePath, bytesOf, listNames, readStats, walk } from './byte-path.js';

/**
 * Finds the wanted part of unpacked files. @param part - path in the directory, whose names may contain `*`; empty for
 * everything
 * @returns a directory that contains just that part. Links in it are refused, because they could lead to the other parts
 */
export function selectPart(directory: string, part: string): string {
  if (part === '') return directory;
  let found = bytePath(directory);
  for (const pattern of bytePath(part).split('/')) found = `${found}/${onlyMatch(found, pattern, part)}`;
  const stats = lstatSync(bytesOf(found));
  refuseLink(found, stats);
  const own = `${directory}-part`;
  // Only root can move a read-only directory, or an entry of one.
  chmodSync(bytesOf(dirname(found)), 0o700);
  if (stats.isDirectory()) {
    walk(found, refuseLink);
    chmodSync(bytesOf(found), 0o700);
    renameSync(bytesOf(found), own);
  } else {
    mkdirSync(own);
    renameSync(bytesOf(found), bytesOf(`${bytePath(own)}/${basename(found)}`));
  }
  return own;
}

function onlyMatch(directory: BytePath, pattern: BytePath, part: string): BytePath {
  const names = readStats(directory)?.isDirectory() === true ? listNames(directory) : [];
  const [name, ...others] = names.filter(wildcardMatcher(pattern));
  if (name === undefined) throw new Error(`subdir "${part}" not found`);
  if (others.length > 0) throw new Error(`subdir "${part}" matches multiple paths`);
  return name;
}

function refuseLink(_path: BytePath, stats: Pick<Stats, 'isSymbolicLink'>): void {
  if (stats.isSymbolicLink()) throw new Error('copying of symlinks is disabled');
}
