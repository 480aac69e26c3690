import type { BytePath } from '@steppe/runtime/internal';
import { lstatSync, readdirSync, type Dirent, type Stats } from 'node:fs';

export const bytePath = (path: string | Buffer): BytePath => Buffer.from(path).toString('latin1');

/** The form for system calls. */
export const bytesOf = (path: BytePath): Buffer => Buffer.from(path, 'latin1');

/** The components of a path, without empty ones and `.`. */
export const namesOf = (path: BytePath): BytePath[] => path.split('/').filter((name) => name !== '' && name !== '.');

export const readStats = (path: BytePath): Stats | undefined => lstatSync(bytesOf(path), { throwIfNoEntry: false });

export const listNames = (directory: BytePath): BytePath[] => readdirSync(bytesOf(directory), 'latin1');

/** Visits everything below a directory, children before their parent, and follows no symlink. */
export function walk(directory: BytePath, visit: (path: BytePath, entry: Dirent<Buffer>) => void): void {
  for (const entry of readdirSync(bytesOf(directory), { encoding: 'buffer', withFileTypes: true })) {
    const path = `${directory}/${bytePath(entry.name)}`;
    if (entry.isDirectory()) walk(path, visit);
    visit(path, entry);
  }
}
