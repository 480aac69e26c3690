// LMDB maps its file, and crashes the process on one that is cut short or has another format. So this reads it first.
import { closeSync, existsSync, fstatSync, openSync, readSync } from 'node:fs';

/** `unflushed`: only commits that were never flushed lack pages, as after a power cut. */
export type FileCondition = 'whole' | 'unflushed' | 'missing' | 'empty' | 'cut short' | 'foreign';

const MAGIC = 0xbe_ef_c0_de;
/** Offsets and flags of the format with 64-bit page numbers. */
const META = { magic: 24, pageSize: 48, flags: 52, roots: [88, 136], lastPage: 144, commit: 152, end: 160 };
const PAGE = { flags: 18, indexBytes: 20, body: 24 };
const NODE = { flags: 4, keyBytes: 6, key: 8 };
const VALUE = { overflowPages: 16, root: 40 };
const FLAG = { unflushed: 0x1000, branch: 1, overflow: 1, database: 2 };
const NO_PAGE = -1;

interface Pages {
  readonly count: number;
  readonly read: (page: number) => Buffer;
}

export function inspectLmdbFile(file: string): FileCondition {
  if (!existsSync(file)) return 'missing';
  const descriptor = openSync(file, 'r');
  try {
    return inspect(fstatSync(descriptor).size, (position, length) => {
      const bytes = Buffer.alloc(length);
      readSync(descriptor, bytes, 0, length, position);
      return bytes;
    });
  } finally {
    closeSync(descriptor);
  }
}

function inspect(size: number, read: (position: number, length: number) => Buffer): FileCondition {
  if (size < META.end) return size === 0 ? 'empty' : 'cut short';
  const first = read(0, META.end);
  const pageSize = first.readUInt32LE(META.pageSize);
  if (first.readUInt32LE(META.magic) !== MAGIC || pageSize < 256 || pageSize > 65_536) return 'foreign';
  const pages = { count: Math.floor(size / pageSize), read: (page: number) => read(page * pageSize, pageSize) };
  if (pages.count < 2) return 'cut short';
  const commitOf = (meta: Buffer): number => numberAt(meta, META.commit);
  // Between the two meta pages lies a copy of the one that was flushed last.
  const metas = [read(pageSize >> 1, META.end), first, read(pageSize, META.end)]
    .filter((meta) => commitOf(meta) > 0)
    .toSorted((a, b) => commitOf(b) - commitOf(a));
  if (hasAllPages(metas[0] ?? first, pages)) return 'whole';
  const flushed = metas.find((meta) => (meta.readUInt16LE(META.flags) & FLAG.unflushed) === 0);
  return flushed !== undefined && hasAllPages(flushed, pages) ? 'unflushed' : 'cut short';
}

/** Pages that a commit has taken and freed again are never written, so a whole file can end before its last page. */
function hasAllPages(meta: Buffer, { count, read }: Pages): boolean {
  if (numberAt(meta, META.lastPage) < count) return true;
  const reached = new Set(META.roots.map((offset) => numberAt(meta, offset)));
  try {
    for (const number of reached) {
      if (number === NO_PAGE) continue;
      if (number >= count) return false;
      const page = read(number);
      for (let at = 0; at < page.readUInt16LE(PAGE.indexBytes); at += 2) {
        const node = page.subarray(PAGE.body + page.readUInt16LE(PAGE.body + at));
        const flags = node.readUInt16LE(NODE.flags);
        const value = node.subarray(NODE.key + node.readUInt16LE(NODE.keyBytes));
        if (page.readUInt16LE(PAGE.flags) & FLAG.branch) reached.add(node.readUIntLE(0, 6));
        else if (flags & FLAG.database) reached.add(numberAt(value, VALUE.root));
        else if (flags & FLAG.overflow && numberAt(value, 0) + numberAt(value, VALUE.overflowPages) > count)
          return false;
      }
    }
    return true;
  } catch (error) {
    // A page that has not reached the disk can hold anything.
    if ((error as Error).name === 'RangeError') return false;
    throw error;
  }
}

const numberAt = (bytes: Buffer, offset: number): number => Number(bytes.readBigInt64LE(offset));
