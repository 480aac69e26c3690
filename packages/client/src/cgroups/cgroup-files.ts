import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const CGROUP_ROOT = '/sys/fs/cgroup';

/** The content of a file; empty if the kernel does not have it, or the cgroup is gone. */
export function readCgroupFile(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

/** The entries of a file that lists controllers or pids. */
export const wordsOf = (path: string): readonly string[] => readCgroupFile(path).match(/\S+/g) ?? [];

/** @returns whether the kernel has the file and accepted the text */
export function isWritten(path: string, text: string): boolean {
  try {
    // Must not create a file where the kernel has none.
    writeFileSync(path, text, { flag: 'r+' });
    return true;
  } catch {
    return false;
  }
}

/** The cgroups directly below one; none if it is gone. */
export function listChildren(directory: string): readonly string[] {
  try {
    return readdirSync(directory, { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => join(directory, name));
  } catch {
    return [];
  }
}

/** A cgroup and all below it, children first. */
export const subtreeOf = (directory: string): readonly string[] => [
  ...listChildren(directory).flatMap(subtreeOf),
  directory,
];
