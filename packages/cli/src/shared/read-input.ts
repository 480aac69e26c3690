import { decodeText } from '@steppe/values';
import { fileProblem } from '@steppe/values/internal';
import { readFileSync } from 'node:fs';
import type { CliIo } from './cli-io.js';

/** Text of a file in any encoding that editors use, or of standard input for `-`. @throws an `Error` naming the file */
export async function readText(path: string, io: CliIo): Promise<string> {
  const bytes = await readBytes(path, io);
  return reading(path, () => decodeText(bytes));
}

/** Content of a file, or of standard input for `-`. @throws an `Error` naming the file */
export async function readBytes(path: string, io: CliIo): Promise<Uint8Array> {
  if (path !== '-') return reading(path, () => readFileSync(path));
  const chunks: Uint8Array[] = [];
  for await (const chunk of io.input()) chunks.push(chunk);
  return Buffer.concat(chunks);
}

function reading<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new Error(`Error reading ${path === '-' ? 'standard input' : path}: ${fileProblem(path, error)}`, {
      cause: error,
    });
  }
}

/** A secret from a file or standard input, without surrounding white space and line breaks. */
export async function readSecret(path: string, io: CliIo): Promise<string> {
  return (await readText(path, io)).trim();
}
