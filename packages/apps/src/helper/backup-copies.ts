// The `backup` command of an app writes consistent copies of files, which are saved in place of those in its volumes.
import { readdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';

/** Relative to the allocation's directory. It has a directory for each volume. */
export const COPIES_DIRECTORY = 'tmp/backup';
/** SQLite would apply the journals of the live database to the copy. */
const REPLACED_SUFFIXES = ['', '-wal', '-shm', '-journal'];

/** The arguments with which tar adds the copies, and leaves out what they replace from the directory that follows. */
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
