import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseStrings } from './json-strings.js';

/** Makes directories of the project lead to the mounts of its volumes. @param links - JSON, with targets by paths */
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
