import { readdirSync } from 'node:fs';
import { join } from 'node:path';

const BUILT = new Set(['node_modules', 'dist', 'coverage']);

/**
 * Lists the JavaScript and TypeScript files below a directory, without what is installed or built.
 * @param {string} directory
 * @returns {string[]}
 */
export function listSourceFiles(directory) {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.name.startsWith('.') || BUILT.has(entry.name)) return [];
    if (entry.isDirectory()) return listSourceFiles(path);
    return /\.[cm]?[jt]sx?$/.test(path) ? [path] : [];
  });
}
