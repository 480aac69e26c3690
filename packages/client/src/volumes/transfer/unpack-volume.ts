import { readTarEntries, reclaimBuffers, type BytePath, type FileEntry, type TarEntry } from '@steppe/runtime/internal';
import { closeSync, constants, ftruncateSync, linkSync, openSync, write, writeSync } from 'node:fs';
import { promisify } from 'node:util';
import { hasCode, ifPresent, using, type Directory, type FileOwner } from '../../alloc-fs/directory.js';
import { MAX_DEPTH } from '../../alloc-fs/disk/archive-format.js';
import { createSymlink, finishDirectory, finishFile, type Attributes } from '../../alloc-fs/disk/attributes.js';
import { SpaceGuard } from '../../alloc-fs/disk/space-guard.js';
import { Slices } from '../../alloc-fs/listing.js';
import { quotePath } from './torn-files.js';
import { isOwnEntry } from './volume-stage.js';

const writeAt = promisify(write);

const { O_CREAT, O_EXCL, O_WRONLY } = constants;
const OWNER_ALL = 0o700;
/** Smaller writes skip the thread pool, which would take longer than the write. */
const SYNC_WRITE_BYTES = 64 * 1_024;
const BLOCK_BYTES = 4_096;
const SLICE = 32;

export interface UnpackOptions {
  /** The volume's present files, from which unchanged ones are linked. */
  readonly volume: Directory;
  /** Whether everything gets the owner of the volume, instead of the owners in the archive. */
  readonly takesOwner: boolean;
}

interface Level {
  readonly name: BytePath;
  readonly directory: Directory;
  attributes: Attributes;
}

/**
 * Unpacks an untrusted tar archive into an empty directory that no task can reach. Every entry is created in an open
 * directory, so none can traverse a symbolic link. Pipes and devices are left out.
 */
export async function unpackVolume(tar: AsyncGenerator<Buffer>, top: Directory, options: UnpackOptions): Promise<void> {
  const unpacker = new VolumeUnpacker(top, options);
  const slices = new Slices(SLICE);
  try {
    for await (const entry of readTarEntries(tar)) {
      await slices.step();
      await unpacker.add(entry);
    }
    unpacker.finish();
  } finally {
    unpacker.close();
  }
}

class VolumeUnpacker {
  readonly #options: UnpackOptions;
  readonly #space: SpaceGuard;
  readonly #top: Level;
  /** The directories from the top down to the last entry. */
  readonly #open: Level[] = [];

  constructor(top: Directory, options: UnpackOptions) {
    this.#options = options;
    this.#space = SpaceGuard.of(top);
    this.#top = { name: '', directory: top, attributes: options.volume.stats };
  }

  async add(entry: TarEntry): Promise<void> {
    const names = splitPath(entry.name);
    const { uid, gid }: FileOwner = this.#options.takesOwner ? this.#options.volume.stats : entry;
    const attributes = { uid, gid, mode: entry.mode & 0o7777, mtimeMs: entry.mtime * 1_000 };
    if (entry.type === 'special' || isOwnEntry(bytesOf(names[0] ?? ''))) return;
    this.#space.addEntry();
    if (entry.type === 'directory') {
      // The mode of a directory on somebody's workstation must not open the volume to other users.
      if (names.length > 0 || !this.#options.takesOwner) this.#enter(names).attributes = attributes;
      return;
    }
    const { directory } = this.#enter(names.slice(0, -1));
    const name = bytesOf(names.at(-1) ?? '');
    const create = (path: Buffer): Promise<void> | void => {
      if (entry.type === 'file') return this.#writeFile(path, entry, attributes);
      if (entry.type === 'unchanged') return this.#linkUnchanged(path, names, entry);
      if (entry.type === 'symlink') return createSymlink(path, { ...attributes, target: bytesOf(entry.target) });
      return withParent(this.#top.directory, splitPath(entry.target), (parent, first) =>
        linkSync(parent.pathOf(first), path),
      );
    };
    try {
      await create(directory.pathOf(name));
    } catch (error) {
      if (!hasCode(error, 'EEXIST')) throw directory.explain(error);
      // As with tar, the last entry of a name counts.
      directory.unlinkSync(name);
      await create(directory.pathOf(name));
    }
  }

  finish(): void {
    this.#enter([]);
    finishDirectory(this.#top.directory, this.#top.attributes);
  }

  close(): void {
    for (const { directory } of this.#open.splice(0)) directory.close();
  }

  /** Leaves and enters directories until the one at a path is the innermost. Entries may come in any order. */
  #enter(names: readonly BytePath[]): Level {
    const open = this.#open;
    const differs = open.findIndex((level, at) => level.name !== names[at]);
    for (const level of differs === -1 ? [] : open.splice(differs).toReversed())
      using(level.directory, (directory) => finishDirectory(directory, level.attributes));
    for (const name of names.slice(open.length)) {
      const parent = open.at(-1) ?? this.#top;
      const isNew = parent.directory.mkdir(bytesOf(name), OWNER_ALL);
      const directory = parent.directory.directory(bytesOf(name));
      open.push({ name, directory, attributes: isNew ? { ...parent.attributes, mode: 0o755 } : directory.stats });
      if (!isNew) directory.chmod(OWNER_ALL);
    }
    return open.at(-1) ?? this.#top;
  }

  async #writeFile(path: Buffer, { content, size }: FileEntry, attributes: Attributes): Promise<void> {
    const descriptor = openSync(path, O_WRONLY | O_CREAT | O_EXCL, 0o600);
    try {
      let end = 0;
      for await (const { offset, data } of content) {
        reclaimBuffers(data.length);
        // Runs of zeros become holes, so that a sparse file stays sparse.
        if (data.length >= BLOCK_BYTES && data[0] === 0 && data.subarray(1).equals(data.subarray(0, -1))) continue;
        this.#space.addBytes(data.length);
        for (let done = 0; done < data.length; ) {
          const rest = [descriptor, data, done, data.length - done, offset + done] as const;
          done += data.length <= SYNC_WRITE_BYTES ? writeSync(...rest) : (await writeAt(...rest)).bytesWritten;
        }
        end = offset + data.length;
      }
      if (end < size) ftruncateSync(descriptor, size);
      finishFile(descriptor, attributes);
    } finally {
      closeSync(descriptor);
    }
  }

  #linkUnchanged(path: Buffer, names: readonly BytePath[], entry: Extract<TarEntry, { type: 'unchanged' }>): void {
    const isLinked = ifPresent(() =>
      withParent(this.#options.volume, names, (parent, name) => {
        const stats = parent.lstat(name);
        if (stats?.isFile() !== true || stats.size !== entry.size) return false;
        if (Math.abs(stats.mtimeMs - entry.mtime * 1_000) > 0.01) return false;
        linkSync(parent.pathOf(name), path);
        return true;
      }),
    );
    if (isLinked !== true) throw new Error(`the earlier copy lacks ${quotePath(entry.name)}`);
  }
}

const bytesOf = (name: BytePath): Buffer => Buffer.from(name, 'latin1');

function splitPath(path: BytePath): readonly BytePath[] {
  const names = path.split('/').filter((name) => name !== '' && name !== '.');
  if (names.includes('..')) throw new Error(`the entry ${quotePath(path)} leads out of the volume`);
  if (names.length > MAX_DEPTH) throw new Error(`the entry ${quotePath(path)} has more than ${MAX_DEPTH} levels`);
  return names;
}

/** Runs an action on the directory and the last name of a path. */
function withParent<T>(top: Directory, names: readonly BytePath[], action: (parent: Directory, name: Buffer) => T): T {
  const [first = '', ...rest] = names;
  if (rest.length === 0) return action(top, bytesOf(first));
  return using(top.directory(bytesOf(first)), (next) => withParent(next, rest, action));
}
