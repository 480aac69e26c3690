import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseStrings } from './json-strings.js';

/**
 * Links directories of the project to the mounts of their volumes.
 * @param links - a JSON object that maps each path to its target
 */
export function linkVolumes(local: string, links: string): void {
  for (const [name, target] of parseStrings(links)) {
    const path = join(local, name);
    mkdirSync(dirname(path), { recursive: true });
    try {
      symlinkSync(target, path);
    } catch (error) {
      // An earlier process of the task has made it.
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}
