import { dirname, join } from 'node:path';
import { listChildren, isWritten, readCgroupFile } from './cgroup-files.js';

/** `memory.low` of a cgroup in bytes; 0 without a limited one. */
export const protectionOf = (directory: string): number => Number(readCgroupFile(join(directory, 'memory.low'))) || 0;

/**
 * Gives a slice of tasks and its parent the sum of the protection below them, because `memory.low` of a cgroup counts
 * only up to that of its ancestors. `max` would be simpler, but with the mount option `memory_recursiveprot` it would
 * protect all memory of all tasks.
 */
export function sumUpProtection(slice: string): void {
  for (const directory of [slice, dirname(slice)]) {
    const bytes = listChildren(directory).reduce((sum, child) => sum + protectionOf(child), 0);
    isWritten(join(directory, 'memory.low'), `${bytes}`);
  }
}
