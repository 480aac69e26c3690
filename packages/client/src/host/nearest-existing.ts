import { realpath } from 'node:fs/promises';
import { dirname } from 'node:path';

/** Real path of the directory, or of its nearest existing parent. */
export async function findNearestExisting(directory: string): Promise<string> {
  try {
    return await realpath(directory);
  } catch (error) {
    const parent = dirname(directory);
    if (parent === directory || (error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    return findNearestExisting(parent);
  }
}
