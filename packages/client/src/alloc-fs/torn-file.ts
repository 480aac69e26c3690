import type { FileHandle } from 'node:fs/promises';
import type { Entry } from './directory.js';
import { openRegular } from './regular-file.js';

/** Disks write or lose whole sectors. */
const SECTOR = 512;
const CHUNK = 512 * SECTOR;
const ZEROS = Buffer.alloc(SECTOR);

/**
 * Whether a file is what a power cut leaves of an unflushed original: it ends early or has sectors of zeros, and has no
 * content of its own. Timestamps cannot tell, because clocks jump and `fdatasync` does not store them.
 */
export async function isTorn(file: Entry, original: Entry): Promise<boolean> {
  const [{ size }, { size: wholeSize }] = [file.stats, original.stats];
  if (!file.stats.isFile() || !original.stats.isFile() || size > wholeSize) return false;
  const isShort = size < wholeSize;
  if (size === 0 || (isShort && size % SECTOR !== 0)) return size === 0 && isShort;
  // A task can make a file unreadable, which must not fail its start.
  const [ours, theirs] = await Promise.all([file, original].map((each) => openRegular(each).catch(() => undefined)));
  try {
    if (ours === undefined || theirs === undefined) return false;
    let hasHoles = false;
    for (let position = 0; position < size; position += CHUNK) {
      const length = Math.min(CHUNK, size - position);
      const [found, wanted] = await Promise.all([read(ours, position, length), read(theirs, position, length)]);
      if (found.equals(wanted)) continue;
      if (!differsOnlyByHoles(found, wanted)) return false;
      hasHoles = true;
    }
    return isShort || hasHoles;
  } finally {
    await Promise.all([ours?.close(), theirs?.close()]);
  }
}

const read = async (file: FileHandle, position: number, length: number): Promise<Buffer> =>
  (await file.read(Buffer.alloc(length), 0, length, position)).buffer;

function differsOnlyByHoles(found: Buffer, wanted: Buffer): boolean {
  for (let at = 0; at < found.length; at += SECTOR) {
    const sector = found.subarray(at, at + SECTOR);
    if (!sector.equals(wanted.subarray(at, at + SECTOR)) && !sector.equals(ZEROS.subarray(0, sector.length)))
      return false;
  }
  return true;
}
