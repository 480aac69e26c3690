import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

// The layout of a bbolt file, in bytes. Numbers are in the machine's byte order, assumed to be little-endian.
const PAGE_HEADER = 16;
const ELEMENT = 16;
const BUCKET_HEADER = 16;
const META = { magic: 16, pageSize: 24, root: 32, txid: 64, end: 80 };
const MAGIC = 0xed0cdaed;
const BRANCH_PAGE = 1;
const LEAF_PAGE = 2;
/** The pages that are read hold a few short keys. */
const MAX_PAGE_BYTES = 2 ** 20;
const MAX_DEPTH = 16;

/** `undefined` if there is no database, or it has no version yet. @throws as {@link readValue} */
export const readClusterVersion = (path: string): string | undefined =>
  readValue(path, 'cluster', 'clusterVersion')?.toString('utf8');

/** The index of the last log entry that the database contains; 0 if there is none. @throws as {@link readValue} */
export const readAppliedIndex = (path: string): number =>
  Number(readValue(path, 'meta', 'consistent_index')?.readBigUInt64BE() ?? 0);

/**
 * Reads a value from etcd's database without locking or changing it. etcd has no command for this that
 * works on all versions, and a search for the key could find the same string in a job.
 * @throws an `Error` if the file cannot be read or is corrupt
 */
function readValue(path: string, bucketName: string, key: string): Buffer | undefined {
  let fd: number;
  try {
    fd = openSync(path, 'r');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
  try {
    if (fstatSync(fd).size === 0) return undefined;
    const file = new BoltFile(fd);
    const bucket = file.find(file.root, bucketName);
    return bucket && file.find(file.bucket(bucket), key);
  } finally {
    closeSync(fd);
  }
}

class BoltFile {
  readonly root: Buffer;
  readonly #fd: number;
  readonly #pageSize: number;

  constructor(fd: number) {
    this.#fd = fd;
    const first = this.#read(0, META.end);
    if (first.readUInt32LE(META.magic) !== MAGIC) throw new Error('not an etcd database');
    this.#pageSize = first.readUInt32LE(META.pageSize);
    // Transactions alternate between the two meta pages.
    const second = this.#read(this.#pageSize, META.end);
    const meta = second.readBigUInt64LE(META.txid) > first.readBigUInt64LE(META.txid) ? second : first;
    this.root = this.#page(meta.readBigUInt64LE(META.root));
  }

  /** The root page of a bucket. A small one is stored inline, after its header. */
  bucket(value: Buffer): Buffer {
    const id = value.readBigUInt64LE(0);
    return id === 0n ? value.subarray(BUCKET_HEADER) : this.#page(id);
  }

  find(root: Buffer, key: string): Buffer | undefined {
    let page = root;
    for (let depth = 0; depth < MAX_DEPTH; depth += 1) {
      const type = page.readUInt16LE(8);
      if (type === LEAF_PAGE) return leafValue(page, key);
      if (type !== BRANCH_PAGE) break;
      page = this.#page(childId(page, key));
    }
    throw new Error('corrupt page');
  }

  #page(id: bigint): Buffer {
    const position = Number(id) * this.#pageSize;
    const overflow = this.#read(position, PAGE_HEADER).readUInt32LE(12);
    return this.#read(position, Math.min(MAX_PAGE_BYTES, (overflow + 1) * this.#pageSize));
  }

  #read(position: number, length: number): Buffer {
    const bytes = Buffer.alloc(length);
    return bytes.subarray(0, readSync(this.#fd, bytes, 0, length, position));
  }
}

const elementOffsets = (page: Buffer): readonly number[] =>
  Array.from({ length: page.readUInt16LE(10) }, (_, i) => PAGE_HEADER + i * ELEMENT);

/** A leaf element is: flags, offset of the key, its length, length of the value that follows it. */
function leafValue(page: Buffer, key: string): Buffer | undefined {
  for (const at of elementOffsets(page)) {
    const start = at + page.readUInt32LE(at + 4);
    const end = start + page.readUInt32LE(at + 8);
    if (page.toString('latin1', start, end) === key) return page.subarray(end, end + page.readUInt32LE(at + 12));
  }
  return undefined;
}

/** A branch element is: offset of the child's first key, its length, the child's page. */
function childId(page: Buffer, key: string): bigint {
  const element = elementOffsets(page).findLast((at) => {
    const start = at + page.readUInt32LE(at);
    return page.toString('latin1', start, start + page.readUInt32LE(at + 4)) <= key;
  });
  return page.readBigUInt64LE((element ?? PAGE_HEADER) + 8);
}
