// Reads the regular files of a volume, which a task may be changing.
import { constants, openSync, read, readSync, type Stats } from 'node:fs';
import { promisify } from 'node:util';
import { crc32 } from 'node:zlib';
import type { Entry } from '../../alloc-fs/directory.js';

const readAt = promisify(read);

export const CHUNK_BYTES = 512 * 1_024;
/** This covers the magic number of a SQLite database, and the header of its WAL. */
const HEAD_BYTES = 32;

export interface OpenFile {
  readonly descriptor: number;
  readonly stats: Stats;
}

/** Opens an entry if it is a regular file. `O_NONBLOCK` makes the call fail instead of waiting for a task's lease. */
export function openFile(entry: Entry): OpenFile | undefined {
  const { stats, pinnedPath } = entry;
  if (!stats.isFile()) return undefined;
  return { stats, descriptor: entry.call(() => openSync(pinnedPath, constants.O_RDONLY | constants.O_NONBLOCK)) };
}

export function readHead({ descriptor }: OpenFile, length = HEAD_BYTES): Buffer {
  const head = Buffer.allocUnsafe(length);
  return head.subarray(0, readSync(descriptor, head, 0, length, 0));
}

/** The content of a file as it was sent. */
export interface SentContent {
  readonly size: number;
  readonly checksum: number;
}

/** Reads the first `size` bytes of a file, or fewer if it has shrunk. */
export async function* readContent(descriptor: number, size: number): AsyncGenerator<Buffer> {
  for (let position = 0; position < size; ) {
    const buffer = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, size - position));
    const { bytesRead } = await readAt(descriptor, buffer, 0, buffer.length, position);
    if (bytesRead === 0) return;
    position += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

/** Whether a file still begins with the content that was sent. */
export async function beginsWith(descriptor: number, { size, checksum }: SentContent): Promise<boolean> {
  let sum = 0;
  for await (const chunk of readContent(descriptor, size)) sum = crc32(chunk, sum);
  return sum === checksum;
}
