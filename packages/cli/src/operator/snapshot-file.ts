import { errorMessage } from '@steppe/values';
import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import type { Readable } from 'node:stream';
import { UsageError } from '../shared/command.js';

/** The file name, which is the only argument. @throws UsageError */
export function fileArgument(args: readonly string[]): string {
  const [file] = args;
  if (file === undefined) throw new UsageError('This command takes one argument: <file>');
  return file;
}

/** @throws an `Error` naming the file if it cannot be read */
export async function openSnapshot(file: string): Promise<Readable> {
  try {
    const handle = await open(file);
    return createReadStream(file, { fd: handle });
  } catch (error) {
    throw new Error(`Error opening snapshot file: ${errorMessage(error)}`, { cause: error });
  }
}
