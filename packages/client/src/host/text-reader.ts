import { readdir, readFile } from 'node:fs/promises';

/** Reads a text file; rejects if it does not exist. */
export type TextReader = (path: string) => Promise<string>;

export const readText: TextReader = (path) => readFile(path, 'utf8');

/** Lists the names in a directory; rejects if it does not exist. */
export type NameLister = (path: string) => Promise<readonly string[]>;

export const listNames: NameLister = (path) => readdir(path);
