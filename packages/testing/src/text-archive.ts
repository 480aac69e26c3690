import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const HEADER = /^-- (\S+)( \(quoted\))? --\n/m;

/**
 * Reads the files in all `.txtar` archives of a directory, sorted by name. An archive begins with a comment, and each file
 * follows a line `-- NAME --`. After `-- NAME (quoted) --`, the content is a JSON string with one character per byte.
 */
export function readTextArchives(directory: string): ReadonlyMap<string, Buffer> {
  const files = new Map<string, Buffer>();
  for (const archive of readdirSync(directory).filter((name) => name.endsWith('.txtar'))) {
    const parts = readFileSync(join(directory, archive), 'utf8').split(HEADER);
    for (let at = 1; at < parts.length; at += 3) {
      const [name = '', quoted, text = ''] = parts.slice(at, at + 3);
      if (files.has(name)) throw new Error(`${archive} repeats the file ${name}`);
      files.set(name, quoted === undefined ? Buffer.from(text) : Buffer.from(String(JSON.parse(text)), 'latin1'));
    }
  }
  return new Map([...files].toSorted(([a], [b]) => (a < b ? -1 : 1)));
}
