import { decodeText } from '@steppe/api/internal';

/** As large as the files that agents read. */
const MAX_BYTES = 8 * 1_024 * 1_024;

/**
 * Reads the text of a file, with LF as its line ending.
 * @throws if the file is too large or cannot be decoded
 */
export async function readText(file: Pick<File, 'name' | 'size' | 'arrayBuffer'>): Promise<string> {
  if (file.size > MAX_BYTES) throw new Error(`"${file.name}" is larger than 8 MiB.`);
  return decodeText(new Uint8Array(await file.arrayBuffer()), { name: file.name });
}
