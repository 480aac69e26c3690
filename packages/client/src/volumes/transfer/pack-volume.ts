import {
  encodeTarHeader,
  reclaimBuffers,
  TAR_END,
  tarPadding,
  type BytePath,
  type TarAttributes,
} from '@steppe/runtime/internal';
import { closeSync, fstatSync, readlinkSync, statSync, type Stats } from 'node:fs';
import { crc32 } from 'node:zlib';
import { ifPresent, type Directory, type Entry } from '../../alloc-fs/directory.js';
import { walkTree } from '../../alloc-fs/disk/walk-tree.js';
import { Slices } from '../../alloc-fs/listing.js';
import { beginsWith, CHUNK_BYTES, openFile, readContent, readHead, type OpenFile } from './file-content.js';
import { isJournal, isSqlite, readDatabase, SQLITE_SUFFIX } from './sqlite-copy.js';
import { quotePath, TornFiles } from './torn-files.js';
import { isOwnEntry } from './volume-stage.js';

/** Entries between two turns of the event loop. Few, because their inodes may not be cached. */
const SLICE = 32;
const SMALL_ATTEMPTS = 5;
const MAX_COPIES = 200_000;

export interface PackOptions {
  /** The output of a `backup` command. Each of its files is sent in place of the volume's file with the same path. */
  readonly copies?: Directory | undefined;
  /** Leaves out the content of files that have not changed since this time. No task may be using the volume then. */
  readonly sinceMs?: number | undefined;
  /** A private directory for temporary copies of databases. */
  readonly scratch: string;
}

interface Found {
  readonly path: BytePath;
  readonly name: BytePath;
  readonly entry: Entry;
  readonly parent: Directory;
}

type Chunks = AsyncGenerator<Uint8Array>;

/** Streams a volume that tasks may be changing as a tar archive. Sockets, pipes and devices are left out. */
export class VolumePacker {
  /** Why the archive may not be a state that the volume has had. It is final when the archive has ended. */
  torn: string | undefined;
  readonly startedMs = Date.now();
  readonly #root: Directory;
  readonly #options: PackOptions;
  readonly #slices = new Slices(SLICE);
  readonly #files = new TornFiles(this.startedMs);
  /** The paths of the copies, each with whether it is a directory. */
  readonly #copies = new Map<BytePath, boolean>();
  /** The first path of each file with several hard links, by inode. */
  readonly #linked = new Map<string, BytePath>();
  #pending: Buffer[] = [];
  #pendingBytes = 0;

  constructor(root: Directory, options: PackOptions) {
    this.#root = root;
    this.#options = options;
  }

  async *pack(): Chunks {
    const { copies } = this.#options;
    this.#add(encodeTarHeader({ ...attributesOf('./', this.#root.stats), type: 'directory' }));
    for (const found of copies === undefined ? [] : this.#walk(copies)) {
      if (this.#copies.set(found.path, found.entry.stats.isDirectory()).size > MAX_COPIES)
        throw new Error(`the "backup" command has written more than ${MAX_COPIES} files`);
      yield* this.#packEntry(found);
    }
    for (const found of this.#walk(this.#root)) if (!this.#isReplaced(found)) yield* this.#packEntry(found);
    if (this.#files.needsReview) await this.#review();
    this.#add(TAR_END);
    yield this.#flush();
  }

  *#walk(top: Directory): Generator<Found> {
    const paths: BytePath[] = ['.'];
    for (const step of walkTree(top, isOwnEntry)) {
      if (step.kind === 'leave') {
        paths.pop();
        continue;
      }
      const name = step.name.toString('latin1');
      const path = `${paths.at(-1)}/${name}`;
      if (step.kind === 'skip') this.torn ??= `${quotePath(path)} is left out, because it is a mount point or too deep`;
      else yield { path, name, entry: step.entry, parent: step.parent };
      if (step.kind === 'enter') paths.push(path);
    }
  }

  /** A copy also replaces the journals of a database, because SQLite would apply those of the original to it. */
  #isReplaced({ path, entry }: Found): boolean {
    if (this.#copies.size === 0) return false;
    const isDirectory = this.#copies.get(path);
    if (isDirectory === undefined) return this.#copies.get(path.replace(SQLITE_SUFFIX, '')) === false;
    if (isDirectory === entry.stats.isDirectory()) return !isDirectory;
    throw new Error(
      `${quotePath(path)} is a directory in only one of the volume and the output of the "backup" command. Write each copy to the real path of its file, without symbolic links`,
    );
  }

  async *#packEntry(found: Found): Chunks {
    const { path, name, entry, parent } = found;
    const attributes = attributesOf(path, entry.stats);
    await this.#slices.step();
    if (entry.stats.isFile()) yield* this.#packFile(found);
    else if (entry.stats.isDirectory())
      this.#add(encodeTarHeader({ ...attributes, name: `${path}/`, type: 'directory' }));
    else if (entry.stats.isSymbolicLink()) {
      const link = parent.pathOf(Buffer.from(name, 'latin1'));
      const target = ifPresent(() => parent.call(() => readlinkSync(link, 'latin1')));
      if (target !== undefined) this.#add(encodeTarHeader({ ...attributes, type: 'symlink', target }));
    }
    if (this.#pendingBytes >= CHUNK_BYTES) yield this.#flush();
  }

  async *#packFile(found: Found): Chunks {
    const { path, name, entry, parent } = found;
    const { sinceMs } = this.#options;
    const { size, ctimeMs, nlink } = entry.stats;
    // Journals are sent with their database, and the index of a WAL is never needed.
    if ((sinceMs === undefined || name.endsWith('-shm')) && isJournal(parent, name)) return;
    if (sinceMs !== undefined && ctimeMs < sinceMs)
      return this.#add(encodeTarHeader({ ...attributesOf(path, entry.stats), type: 'unchanged', size }));
    const inode = nlink > 1 ? readInode(entry) : '';
    const target = this.#linked.get(inode);
    if (target !== undefined)
      return this.#add(encodeTarHeader({ ...attributesOf(path, entry.stats), type: 'hard link', target }));
    const file = openFile(entry);
    if (file === undefined) return;
    try {
      if (nlink > 1) this.#linked.set(inode, path);
      const head = size > CHUNK_BYTES ? readHead(file) : readHead(file, size);
      if (sinceMs === undefined && isSqlite(head)) yield* this.#packDatabase(found);
      else if (size > CHUNK_BYTES || !this.#packSmall(path, file, head)) yield* this.#packLarge(path, file);
    } finally {
      closeSync(file.descriptor);
    }
  }

  /** Reads a file again until it has not changed meanwhile. @returns false if it keeps changing, or has become large */
  #packSmall(path: BytePath, file: OpenFile, first: Buffer): boolean {
    let [before, content] = [file.stats, first];
    for (let attempt = 0; attempt < SMALL_ATTEMPTS; attempt += 1) {
      const stats = fstatSync(file.descriptor);
      const { size } = stats;
      if (stats.ctimeMs === before.ctimeMs && size === content.length) {
        this.#add(encodeTarHeader({ ...attributesOf(path, stats), type: 'file', size }), content, tarPadding(size));
        this.#files.add(path, stats, { size, checksum: crc32(content) });
        return true;
      }
      if (size > CHUNK_BYTES) break;
      [before, content] = [stats, readHead(file, size)];
    }
    return false;
  }

  async *#packLarge(path: BytePath, { descriptor }: OpenFile): Chunks {
    const stats = fstatSync(descriptor);
    const sent = { size: stats.size, checksum: yield* this.#send(path, { descriptor, stats }) };
    if (fstatSync(descriptor).ctimeMs !== stats.ctimeMs && !(await beginsWith(descriptor, sent)))
      this.torn ??= `${quotePath(path)} was rewritten while it was read`;
    this.#files.add(path, stats, sent);
  }

  async *#packDatabase({ path, name, parent }: Found): Chunks {
    const onTorn = (): void =>
      void (this.torn ??= `the SQLite database ${quotePath(path)} is being written, and cannot be locked`);
    for await (const part of readDatabase(parent, name, { scratch: this.#options.scratch, onTorn }))
      yield* this.#send(`${path}${part.suffix}`, part);
  }

  /** Sends as many bytes as the header announces, even if the file shrinks. @returns their checksum */
  async *#send(path: BytePath, { descriptor, stats }: OpenFile): AsyncGenerator<Uint8Array, number> {
    const { size } = stats;
    let [missing, checksum] = [size, 0];
    this.#add(encodeTarHeader({ ...attributesOf(path, stats), type: 'file', size }));
    yield this.#flush();
    for await (const chunk of readContent(descriptor, size)) {
      missing -= chunk.length;
      checksum = crc32(chunk, checksum);
      reclaimBuffers(chunk.length);
      yield chunk;
    }
    if (missing > 0) this.torn ??= `${quotePath(path)} was truncated while it was read`;
    for (; missing > 0; missing -= CHUNK_BYTES) yield Buffer.alloc(Math.min(missing, CHUNK_BYTES));
    this.#add(tarPadding(size));
    return checksum;
  }

  async #review(): Promise<void> {
    for (const found of this.#walk(this.#root)) {
      const { path, name, entry, parent } = found;
      await this.#slices.step();
      if (!this.#files.hasChanged(entry.stats) || this.#isReplaced(found) || isJournal(parent, name)) continue;
      const file = openFile(entry);
      if (file === undefined) continue;
      try {
        if (!isSqlite(readHead(file))) await this.#files.review(path, file.descriptor, file.stats);
      } finally {
        closeSync(file.descriptor);
      }
    }
    this.torn ??= this.#files.problem;
  }

  #add(...buffers: readonly Buffer[]): void {
    for (const buffer of buffers) this.#pendingBytes += buffer.length;
    this.#pending.push(...buffers);
  }

  #flush(): Buffer {
    const chunk = Buffer.concat(this.#pending, this.#pendingBytes);
    [this.#pending, this.#pendingBytes] = [[], 0];
    return chunk;
  }
}

const attributesOf = (name: BytePath, { mode, uid, gid, mtimeMs }: Stats): TarAttributes => ({
  name,
  mode,
  uid,
  gid,
  mtime: mtimeMs / 1_000,
});

/** Inode numbers can exceed the precision of a `number`. The time of birth tells apart files that reuse a number. */
function readInode(file: Entry): string {
  const { ino, birthtimeNs } = file.call(() => statSync(file.pinnedPath, { bigint: true }));
  return `${ino}:${birthtimeNs}`;
}
