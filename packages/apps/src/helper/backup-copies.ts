// An app's `backup` command writes consistent copies of files. This module has them saved in place of the originals in
// the app's volumes.
import { readdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';

/** The directory of the copies, relative to the allocation's directory. It has a subdirectory for each volume. */
export const COPIES_DIRECTORY = 'tmp/backup';
/** A copy also replaces SQLite's journal files, because SQLite would apply the live database's journal to the copy. */
const REPLACED_SUFFIXES = ['', '-wal', '-shm', '-journal'];

/** Builds the arguments with which tar adds the copies, and excludes their originals from the next directory. */
export function withCopies(directory: string): readonly string[] {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map(({ parentPath, name }) => relative(directory, join(parentPath, name)));
  if (files.some((name) => /\n|\s$/.test(name)))
    throw new Error('The name of a copy cannot have a line break, or end in a space.');
  const list = `${directory}.replaced`;
  writeFileSync(list, files.flatMap((name) => REPLACED_SUFFIXES.map((suffix) => `./${name}${suffix}\n`)).join(''));
  return ['-C', directory, '.', '--no-wildcards', `--exclude-from=${list}`];
}
