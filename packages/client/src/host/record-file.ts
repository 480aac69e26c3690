import { decodeJson } from '@steppe/domain/decoding/internal';
import { makeDirectoryDurably, renameDurably } from '@steppe/runtime/internal';
import { link, readFile, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import * as v from 'valibot';

/** Reads one of the agent's own JSON files. @throws file system errors, or an `Error` that does not quote the file */
export async function readRecordFile(file: string): Promise<unknown> {
  const text = await readFile(file, 'utf8');
  if (text === '') throw new Error('it is empty');
  return decodeJson(v.unknown(), text);
}

/**
 * Preserves an unreadable file in the sibling directory `unreadable`, where it survives being replaced by a rename or
 * removed. Idempotent across restarts.
 * @returns the path of the copy
 */
export async function keepUnreadable(file: string): Promise<string> {
  const { mtimeMs } = await stat(file);
  const copy = join(dirname(file), 'unreadable', `${basename(file)}.${Math.floor(mtimeMs)}`);
  await makeDirectoryDurably(dirname(copy), 0o700);
  // A hard link needs neither disk space nor a readable file. Directories and some file systems do not support it.
  await link(file, copy).catch(async (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EEXIST') await renameDurably(file, copy);
  });
  return copy;
}
