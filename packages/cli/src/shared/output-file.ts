// Writes a long stream to a file that the user has named, or to standard output for "-".
import { replaceFile } from '@steppe/runtime/internal';
import { lstatSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { CliIo } from './cli-io.js';
import { UsageError } from './command.js';

/** Refuses to overwrite a file, because an earlier archive may be the only good copy of the data. */
export function requireNewOutput(file: string, io: CliIo): void {
  if (file === '-' && io.isTerminal) throw new UsageError('An archive cannot go to a terminal: name a file');
  if (file === '-') return;
  if (statSync(dirname(file), { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new UsageError(`${dirname(file)} is not a directory`);
  if (lstatSync(file, { throwIfNoEntry: false }) !== undefined)
    throw new UsageError(`${file} exists already. Name a new file, or "-" for standard output`);
}

/** The file appears only when it is complete. */
export async function writeOutput(file: string, chunks: AsyncIterable<Uint8Array>, io: CliIo): Promise<void> {
  if (file !== '-') return replaceFile(file, chunks, { temporary: `${file}.${process.pid}.partial` });
  for await (const chunk of chunks) {
    io.writeOut(chunk);
    await io.written();
  }
}
