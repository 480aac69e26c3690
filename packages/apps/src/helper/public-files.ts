// Requests only choose among files that were listed at the start, so no path of a visitor is ever opened.
import { readdirSync, realpathSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { tryStat } from './send-file.js';

/** The files below a directory by their paths in URLs, without hidden ones. */
export function listPublicFiles(directory: string): ReadonlyMap<string, string> {
  const files = new Map<string, string>();
  const visit = (file: string, path: string, parents: readonly string[]): void => {
    const stats = tryStat(file);
    if (stats?.isFile() === true) files.set(path.normalize(), file);
    if (stats?.isDirectory() !== true) return;
    const real = realpathSync(file);
    if (parents.includes(real)) return;
    for (const name of readdirSync(file))
      if (!name.startsWith('.') || name === '.well-known')
        visit(join(file, name), `${path}/${name}`, [...parents, real]);
  };
  visit(directory, '', []);
  return files;
}

export function pathOf({ url = '' }: IncomingMessage, decode: (text: string) => string = decodeURIComponent): string {
  const [path = ''] = url.split(/[?#]/, 1);
  try {
    return decode(path);
  } catch {
    return path;
  }
}
