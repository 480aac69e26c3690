import { closeSync, constants, openSync, read, readlinkSync, readSync, statSync, type Stats } from 'node:fs';
import { promisify } from 'node:util';
import type { Directory, Entry } from '../directory.js';
import { Slices } from '../listing.js';
import { isPrivateLink } from '../regular-file.js';
import {
  encodeEntry,
  encodeNumber,
  encodeRecord,
  MAX_PAYLOAD_BYTES,
  RecordType,
  type ArchiveEntry,
} from './archive-format.js';
import { walkTree } from './walk-tree.js';

const readAt = promisify(read);

/** Small records are sent together in chunks of this size. Smaller files are read without the thread pool. */
const CHUNK_BYTES = 64 * 1024;
const BLOCK_BYTES = 4096;
/** Longer holes are sent in parts, which shows the receiver that the sender is alive. */
const MAX_HOLE_BYTES = 256 * 1024 * 1024;
/** Entries between two turns of the event loop. Few, because their inodes may not be cached. */
const SLICE = 16;
const ZEROS = Buffer.alloc(MAX_PAYLOAD_BYTES);
const EMPTY = Buffer.alloc(0);

/**
 * Streams directories as an archive. Memory use depends only on the number of hard-linked files.
 * @param roots - by their names in the archive
 * @param verify - called after the last entry; throws if the data may have been incomplete
 */
export async function* pack(roots: ReadonlyMap<string, Directory>, verify: () => void): AsyncGenerator<Uint8Array> {
  const packer = new Packer([...roots.values()]);
  yield encodeRecord(RecordType.begin);
  for (const [name, root] of roots) yield* packer.packTree(Buffer.from(name), root);
  verify();
  yield packer.end();
}

class Packer {
  readonly #roots: readonly Directory[];
  readonly #slices = new Slices(SLICE);
  /** Link ids of files that have been sent, by inode. */
  readonly #linkIds = new Map<string, number>();
  /** Number of hard links that private files have within the roots, by inode; counted lazily. */
  #privateNames: ReadonlyMap<string, number> | undefined;
  #pending: Buffer[] = [];
  #pendingBytes = 0;
  #omitted = 0;

  constructor(roots: readonly Directory[]) {
    this.#roots = roots;
  }

  async *packTree(rootName: Buffer, root: Directory): AsyncGenerator<Uint8Array> {
    this.#add(encodeEntry(RecordType.directory, entryOf(rootName, root.stats)));
    for (const step of walkTree(root)) {
      await this.#slices.step();
      if (step.kind === 'leave') this.#add(encodeRecord(RecordType.leave));
      else if (step.kind === 'skip') this.#omitted += 1;
      else {
        const { name, entry, parent } = step;
        const described = entryOf(name, entry.stats);
        if (step.kind === 'enter') this.#add(encodeEntry(RecordType.directory, described));
        else if (entry.stats.isSymbolicLink()) {
          const target = parent.call(() => readlinkSync(parent.pathOf(name), 'buffer'));
          this.#add(encodeEntry(RecordType.symlink, { ...described, target }));
        } else if (entry.stats.isFile() && !(isPrivateLink(entry.stats) && (await this.#leadsOutside(entry)))) {
          yield* this.#packFile(described, entry);
        } else this.#omitted += 1;
      }
      if (this.#pendingBytes >= CHUNK_BYTES) yield this.#flush();
    }
    this.#add(encodeRecord(RecordType.leave));
  }

  end(): Buffer {
    this.#add(encodeNumber(RecordType.end, this.#omitted));
    return this.#flush();
  }

  async *#packFile(described: ArchiveEntry, entry: Entry): AsyncGenerator<Uint8Array> {
    const { size, blocks, nlink } = entry.stats;
    let linkId = 0;
    if (nlink > 1) {
      const inode = readInode(entry);
      const known = this.#linkIds.get(inode);
      if (known !== undefined) return this.#add(encodeEntry(RecordType.link, { ...described, linkId: known }));
      linkId = this.#linkIds.size + 1;
      this.#linkIds.set(inode, linkId);
    }
    this.#add(encodeEntry(RecordType.file, { ...described, size, linkId }));
    if (size === 0) return;
    // Small files may have their content in the inode.
    if (blocks === 0 && size > CHUNK_BYTES) return this.#add(encodeNumber(RecordType.hole, size));
    // With `O_NONBLOCK`, the call fails instead of waiting for a lease on the file.
    const descriptor = entry.call(() => openSync(entry.pinnedPath, constants.O_RDONLY | constants.O_NONBLOCK));
    try {
      if (size > CHUNK_BYTES) return yield* this.#packContent(descriptor, entry);
      const content = Buffer.allocUnsafe(size);
      if (readSync(descriptor, content, 0, size, 0) !== size) throw shrunk(entry);
      this.#add(encodeRecord(RecordType.data, size), content);
    } finally {
      closeSync(descriptor);
    }
  }

  /** Node.js has no `SEEK_HOLE`, so holes are found by reading them. */
  async *#packContent(descriptor: number, entry: Entry): AsyncGenerator<Uint8Array> {
    const { size, blocks } = entry.stats;
    const isSparse = blocks * 512 < size;
    let holeBytes = 0;
    const endHole = (): void => {
      if (holeBytes > 0) this.#add(encodeNumber(RecordType.hole, holeBytes));
      holeBytes = 0;
    };
    let spare: Buffer | undefined;
    for (let position = 0; position < size; ) {
      const length = Math.min(MAX_PAYLOAD_BYTES, size - position);
      const buffer = spare ?? Buffer.allocUnsafe(length);
      const { bytesRead } = await readAt(descriptor, buffer, 0, length, position);
      if (bytesRead === 0) throw shrunk(entry);
      position += bytesRead;
      spare = buffer;
      const content = buffer.subarray(0, bytesRead);
      for (const run of isSparse ? runsOf(content) : [content]) {
        if (typeof run === 'number') {
          holeBytes += run;
          continue;
        }
        spare = undefined;
        endHole();
        this.#add(encodeRecord(RecordType.data, run.length));
        if (run.length < CHUNK_BYTES) this.#add(run);
        else yield* [this.#flush(), run];
      }
      const isLong = holeBytes >= MAX_HOLE_BYTES;
      if (isLong) endHole();
      if (isLong || (spare === undefined && this.#pendingBytes > 0)) yield this.#flush();
    }
    endHole();
  }

  /** Whether a file has a hard link outside the roots, and so may be a host file that a task has linked. */
  async #leadsOutside(file: Entry): Promise<boolean> {
    if (this.#privateNames === undefined) {
      const counts = new Map<string, number>();
      for (const root of this.#roots) await this.#countNames(root, counts);
      this.#privateNames = counts;
    }
    return this.#privateNames.get(readInode(file)) !== file.stats.nlink;
  }

  async #countNames(root: Directory, counts: Map<string, number>): Promise<void> {
    for (const step of walkTree(root)) {
      await this.#slices.step();
      if (step.kind !== 'leaf' || !isPrivateLink(step.entry.stats)) continue;
      const inode = readInode(step.entry);
      counts.set(inode, (counts.get(inode) ?? 0) + 1);
    }
  }

  #add(...buffers: readonly Buffer[]): void {
    for (const buffer of buffers) {
      this.#pending.push(buffer);
      this.#pendingBytes += buffer.length;
    }
  }

  #flush(): Buffer {
    const chunk = Buffer.concat(this.#pending, this.#pendingBytes);
    this.#pending = [];
    this.#pendingBytes = 0;
    return chunk;
  }
}

/** Splits content into runs of data, and the lengths of the runs of zero blocks between them. */
function* runsOf(content: Buffer): Generator<Buffer | number> {
  const isZero = (from: number, to: number): boolean => content.compare(ZEROS, 0, to - from, from, to) === 0;
  if (isZero(0, content.length)) {
    yield content.length;
    return;
  }
  let start = 0;
  for (let at = 0; at < content.length; at += BLOCK_BYTES) {
    const end = Math.min(at + BLOCK_BYTES, content.length);
    if (!isZero(at, end)) continue;
    if (start < at) yield content.subarray(start, at);
    yield end - at;
    start = end;
  }
  if (start < content.length) yield content.subarray(start);
}

const entryOf = (name: Buffer, { mode, uid, gid, mtimeMs }: Stats): ArchiveEntry => ({
  name,
  mode,
  uid,
  gid,
  mtimeMs,
  size: 0,
  linkId: 0,
  target: EMPTY,
});

/** Inode numbers can exceed the precision of a `number`. */
function readInode(file: Entry): string {
  const { dev, ino } = file.call(() => statSync(file.pinnedPath, { bigint: true }));
  return `${dev}:${ino}`;
}

const shrunk = ({ shownPath }: Entry): Error => new Error(`${shownPath} was truncated while it was read`);
