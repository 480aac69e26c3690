// Requests only choose among files that were listed at the start, so no path of a visitor is ever opened.
import { readdirSync, realpathSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { join, sep } from 'node:path';
import { tryStat } from './send-file.js';

/**
 * Lists the files below a directory by their URL paths, without hidden files.
 * @param roots - the real paths of the directories into which links may lead
 */
export function listPublicFiles(directory: string, roots: readonly string[]): ReadonlyMap<string, string> {
  const files = new Map<string, string>();
  const visit = (file: string, path: string, parents: readonly string[]): void => {
    const stats = tryStat(file);
    if (stats === undefined) return;
    const real = realpathSync(file);
    if (!roots.some((root) => join(real, sep).startsWith(join(root, sep)))) return;
    if (stats.isFile()) files.set(path.normalize(), file);
    if (!stats.isDirectory() || parents.includes(real)) return;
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
