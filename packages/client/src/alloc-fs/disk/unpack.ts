import { closeSync, constants, ftruncateSync, linkSync, openSync, writev, writevSync } from 'node:fs';
import { promisify } from 'node:util';
import { errorMessage } from '@steppe/values';
import { clientError } from '../../errors.js';
import { hasCode, type Directory } from '../directory.js';
import { Slices } from '../listing.js';
import {
  decodeEntry,
  decodeNumber,
  invalidArchive,
  MAX_DEPTH,
  payloadOf,
  RecordType,
  type ArchiveEntry,
  type ArchiveRecord,
  type RecordReader,
} from './archive-format.js';
import { createSymlink, finishDirectory, finishFile, SETUID_AND_SETGID } from './attributes.js';
import type { SpaceGuard } from './space-guard.js';

const writeAt = promisify(writev);

const { O_CREAT, O_EXCL, O_WRONLY } = constants;
const OWNER_ALL = 0o700;
/** Smaller writes skip the thread pool, which would take longer than the write. */
const SYNC_WRITE_BYTES = 64 * 1024;
/** Records between two turns of the event loop. */
const SLICE = 32;

export interface UnpackOptions {
  /** An empty directory that no task can reach. It gets one directory for each root. */
  readonly target: Directory;
  /** Another such directory. It gets an extra hard link to each file that has several. */
  readonly links: Directory;
  /** Names of the roots that the archive may have. */
  readonly roots: readonly string[];
  readonly space: SpaceGuard;
  readonly signal: AbortSignal;
}

export interface TransferSummary {
  /** Everything but directories. */
  files: number;
  bytes: number;
  /** Entries that the sender left out. */
  omitted: number;
  /** Files that lost their setuid or setgid bit. */
  demoted: number;
}

/**
 * Writes the entries of an archive from an untrusted node. Each is created exclusively in an open directory, so none
 * can replace another or traverse a symlink.
 * @param records - positioned after `begin`
 * @throws CLIENT_DISK_REJECTED; the error of the stream
 */
export async function unpack(records: RecordReader, options: UnpackOptions): Promise<Readonly<TransferSummary>> {
  const unpacker = new Unpacker(records, options);
  try {
    return await unpacker.run();
  } catch (error) {
    const { syscall, code } = error as NodeJS.ErrnoException;
    const isLocal = (syscall !== undefined || code === 'EINVAL') && !hasCode(error, 'EMFILE', 'ENFILE');
    if (!isLocal && code !== 'ERR_INVALID_ARG_VALUE') throw error;
    throw clientError({ code: 'CLIENT_DISK_REJECTED' }, `it cannot be written: ${errorMessage(error)}`, error);
  } finally {
    unpacker.close();
  }
}

class Unpacker {
  readonly #records: RecordReader;
  readonly #options: UnpackOptions;
  readonly #slices = new Slices(SLICE);
  readonly #open: { readonly directory: Directory; readonly entry: ArchiveEntry }[] = [];
  readonly #summary: TransferSummary = { files: 0, bytes: 0, omitted: 0, demoted: 0 };

  constructor(records: RecordReader, options: UnpackOptions) {
    this.#records = records;
    this.#options = options;
  }

  async run(): Promise<TransferSummary> {
    for (;;) {
      const record = await this.#readRecord();
      if (record.type === RecordType.end) {
        if (this.#open.length > 0) throw invalidArchive('it ends inside a directory');
        return { ...this.#summary, omitted: decodeNumber(payloadOf(record)) };
      }
      if (record.type === RecordType.leave) this.#leave();
      else await this.#create(record.type, decodeEntry(payloadOf(record)));
    }
  }

  close(): void {
    for (const { directory } of this.#open.splice(0)) directory.close();
  }

  async #readRecord(): Promise<ArchiveRecord> {
    await this.#slices.step();
    const record = await this.#records.next();
    this.#options.signal.throwIfAborted();
    return record;
  }

  async #create(type: number, entry: ArchiveEntry): Promise<void> {
    const { links, roots, space, target } = this.#options;
    space.addEntry();
    const parent = this.#open.at(-1)?.directory;
    if (parent === undefined) {
      const isRoot = type === RecordType.directory && roots.some((name) => entry.name.equals(Buffer.from(name)));
      if (!isRoot) throw invalidArchive('it has an entry outside the requested directories');
      // Without root, a read-only directory cannot be moved into its place.
      return this.#enter(target, { ...entry, mode: entry.mode | OWNER_ALL });
    }
    if (type === RecordType.directory) return this.#enter(parent, entry);
    const path = parent.pathOf(entry.name);
    this.#summary.files += 1;
    try {
      if (type === RecordType.file) await this.#writeFile(path, entry);
      else if (type === RecordType.link) linkSync(links.pathOf(`${entry.linkId}`), path);
      else if (type === RecordType.symlink) createSymlink(path, entry);
      else throw invalidArchive(`it has a record of type ${type}`);
    } catch (error) {
      throw (error as NodeJS.ErrnoException).syscall === undefined ? error : parent.explain(error);
    }
  }

  #enter(parent: Directory, entry: ArchiveEntry): void {
    if (this.#open.length >= MAX_DEPTH) throw invalidArchive(`it has more than ${MAX_DEPTH} levels`);
    if (!parent.mkdir(entry.name, OWNER_ALL)) throw invalidArchive('it has a duplicate name');
    this.#open.push({ directory: parent.directory(entry.name), entry });
  }

  #leave(): void {
    const level = this.#open.at(-1);
    if (level === undefined) throw invalidArchive('it escapes its root directory');
    const { directory, entry } = level;
    finishDirectory(directory, entry);
    this.#open.pop();
    directory.close();
  }

  async #writeFile(path: Buffer, entry: ArchiveEntry): Promise<void> {
    const { size, mode, linkId } = entry;
    const descriptor = openSync(path, O_WRONLY | O_CREAT | O_EXCL, 0o600);
    try {
      if (linkId !== 0) linkSync(path, this.#options.links.pathOf(`${linkId}`));
      if ((await this.#writeContent(descriptor, size)) < size) ftruncateSync(descriptor, size);
      if ((mode & SETUID_AND_SETGID) !== 0) this.#summary.demoted += 1;
      finishFile(descriptor, entry);
    } finally {
      closeSync(descriptor);
    }
  }

  /** @returns the end of the last write */
  async #writeContent(descriptor: number, size: number): Promise<number> {
    let end = 0;
    for (let position = 0; position < size; ) {
      const record = await this.#readRecord();
      const isData = record.type === RecordType.data;
      const length = record.type === RecordType.hole ? decodeNumber(payloadOf(record)) : isData ? record.length : 0;
      if (length === 0 || position + length > size) throw invalidArchive('a file does not have its declared size');
      if (isData) {
        this.#options.space.addBytes(length);
        await writeAll(descriptor, record, position);
        this.#summary.bytes += length;
        end = position + length;
      }
      position += length;
    }
    return end;
  }
}

async function writeAll(descriptor: number, { parts, length }: ArchiveRecord, position: number): Promise<void> {
  let rest = [...parts];
  for (let written = 0; written < length; ) {
    written +=
      length <= SYNC_WRITE_BYTES
        ? writevSync(descriptor, rest, position + written)
        : (await writeAt(descriptor, rest, position + written)).bytesWritten;
    if (written < length) rest = [Buffer.concat(parts).subarray(written)];
  }
}
