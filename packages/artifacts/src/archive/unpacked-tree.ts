import {
  displayPath,
  type ArchiveEntry,
  type EntryAttributes,
  type FileEntry,
  type LinkEntry,
  type BytePath,
} from '@steppe/runtime/internal';
import {
  chmodSync,
  closeSync,
  fchmodSync,
  ftruncateSync,
  linkSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  openSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  unlinkSync,
  writeSync,
} from 'node:fs';
import { isAbsolute, posix } from 'node:path';
import { bytePath, bytesOf, namesOf, readStats, walk } from '../files/byte-path.js';
import { outsideLink } from '../files/refuse-outside-links.js';
import type { UnpackLimits } from './unpack-limits.js';

/** Without setuid and setgid. */
const MODE_BITS = 0o1777;
const OWNER_LISTS = 0o500;
const MAX_LEVELS = 1_024;
/** Linux's limits for a path. */
const MAX_PATH_BYTES = 4_096;
const MAX_SYMLINKS = 40;

/**
 * Writes the entries of an archive into a directory that nobody else changes. A later entry replaces an earlier one of
 * the same name. No path that is passed to the system has a symlink in it, so nothing can be written elsewhere.
 */
export class UnpackedTree {
  readonly #root: BytePath;
  readonly #limits: UnpackLimits;
  /** By inode, because a path may mean something else in the end. */
  readonly #directories = new Map<bigint, Omit<EntryAttributes, 'name'>>();
  /** Most entries have the parent of the entry before them. */
  #lastParent: { readonly name: BytePath; readonly path: BytePath } | undefined;

  constructor(directory: string, limits: UnpackLimits) {
    this.#root = bytePath(directory);
    this.#limits = limits;
  }

  async add(entry: ArchiveEntry): Promise<void> {
    const names = checkedNames(entry.name);
    if (names.length === 0) {
      // The destination keeps its own mode.
      if (entry.type === 'directory') return;
      throw new Error(`a ${entry.type} in the archive has no name`);
    }
    try {
      const path = `${this.#ensureParent(names.slice(0, -1).join('/'))}/${names.at(-1)}`;
      if (entry.type === 'directory') this.#addDirectory(path, entry);
      else if (entry.type === 'file') await this.#addFile(path, entry);
      else if (entry.type === 'symlink') this.#addSymlink(path, entry);
      else this.#addHardLink(path, entry);
    } catch (error) {
      const { syscall, message } = error as NodeJS.ErrnoException;
      if (syscall === undefined) throw error;
      // The rest of the message is a path in the staging directory.
      throw new Error(`cannot unpack ${displayPath(entry.name)}: ${message.split(',')[0]}`, { cause: error });
    }
  }

  /** Gives directories their modes and times. That comes last, because they may be read-only. */
  finish(): void {
    // Only root can check and move the contents of a directory that it may not list.
    const required = process.getuid?.() === 0 ? 0 : OWNER_LISTS;
    walk(this.#root, (path, entry) => {
      const attributes = entry.isDirectory() ? this.#directories.get(readInode(path)) : undefined;
      if (attributes === undefined) return;
      chmodSync(bytesOf(path), (attributes.mode & MODE_BITS) | required);
      setTime(path, attributes.mtime);
    });
  }

  #addDirectory(path: BytePath, { mode, mtime }: EntryAttributes): void {
    if (readStats(path)?.isDirectory() !== true) {
      this.#remove(path);
      this.#makeDirectory(path);
    }
    this.#directories.set(readInode(path), { mode, mtime });
  }

  async #addFile(path: BytePath, { size, content, mode, mtime }: FileEntry): Promise<void> {
    this.#remove(path);
    const file = openSync(bytesOf(path), 'wx', 0o600);
    try {
      let end = 0;
      for await (const { offset, data } of content) {
        for (let done = 0; done < data.length; ) done += writeSync(file, data, done, data.length - done, offset + done);
        end = offset + data.length;
      }
      if (end < size) ftruncateSync(file, size);
      fchmodSync(file, mode & MODE_BITS);
    } finally {
      closeSync(file);
    }
    setTime(path, mtime);
  }

  #addSymlink(path: BytePath, { name, target, mtime }: LinkEntry): void {
    if (target === '' || !isUsable(target)) throw new Error(`symlink has an invalid target: ${displayPath(name)}`);
    if (isAbsolute(target)) throw outsideLink(name);
    const reached = posix.join(posix.dirname(path.slice(this.#root.length + 1)), target);
    if (namesOf(reached)[0] === '..') throw pointsOutside('symlink', name);
    this.#remove(path);
    symlinkSync(bytesOf(target), bytesOf(path));
    setTime(path, mtime);
  }

  #addHardLink(path: BytePath, entry: LinkEntry): void {
    const { name, target } = entry;
    if (isAbsolute(target) || namesOf(target).includes('..')) throw pointsOutside('hard link', name);
    const names = checkedNames(target);
    const parent = this.#resolve(names.slice(0, -1), false);
    const source = `${parent}/${names.at(-1) ?? ''}`;
    const stats = parent === undefined ? undefined : readStats(source);
    if (stats === undefined || stats.isDirectory()) {
      throw new Error(`hard link ${displayPath(name)} names no earlier file of the archive: ${displayPath(target)}`);
    }
    // A file that was given to tar twice is stored as a link to itself.
    if (source === path) return;
    // Some systems follow a symlink instead of linking it.
    if (stats.isSymbolicLink()) return this.#addSymlink(path, { ...entry, target: readTarget(source) });
    this.#remove(path);
    linkSync(bytesOf(source), bytesOf(path));
  }

  #ensureParent(name: BytePath): BytePath {
    if (this.#lastParent?.name === name) return this.#lastParent.path;
    const path = this.#resolve(namesOf(name), true);
    if (path === undefined)
      throw new Error(`the archive has entries below ${displayPath(name)}, which is not a directory`);
    this.#lastParent = { name, path };
    return path;
  }

  /**
   * Finds a directory, and resolves the symlinks on the way within the tree.
   * @param creates - whether missing directories are created; never those that only a symlink names
   */
  #resolve(names: readonly BytePath[], creates: boolean): BytePath | undefined {
    let current = this.#root;
    let symlinks = 0;
    const pending = names.map((name) => ({ name, creates })).toReversed();
    for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
      if (next.name === '..') {
        if (current === this.#root) throw pointsOutside('a symlink in', names.join('/'));
        current = posix.dirname(current);
        continue;
      }
      const path = `${current}/${next.name}`;
      const stats = readStats(path);
      if (stats?.isSymbolicLink() === true && symlinks < MAX_SYMLINKS) {
        symlinks += 1;
        for (const name of namesOf(readTarget(path)).toReversed()) pending.push({ name, creates: false });
        continue;
      }
      if (stats === undefined && next.creates) this.#makeDirectory(path);
      else if (stats?.isDirectory() !== true) return undefined;
      current = path;
    }
    return current;
  }

  #makeDirectory(path: BytePath): void {
    this.#limits.addDirectory();
    mkdirSync(bytesOf(path));
    // The inode may be that of a directory that was replaced.
    this.#directories.delete(readInode(path));
  }

  #remove(path: BytePath): void {
    const stats = readStats(path);
    if (stats === undefined) return;
    this.#lastParent = undefined;
    if (stats.isDirectory()) rmSync(bytesOf(path), { recursive: true });
    else unlinkSync(bytesOf(path));
  }
}

/** A leading slash is dropped, as tar does. */
function checkedNames(path: BytePath): readonly BytePath[] {
  if (!isUsable(path)) throw new Error(`entry has an invalid name: ${JSON.stringify(displayPath(path.slice(0, 200)))}`);
  const names = namesOf(path);
  if (names.includes('..')) throw new Error(`entry contains '..': ${displayPath(path)}`);
  if (names.length > MAX_LEVELS) throw new Error(`an entry has more than ${MAX_LEVELS} levels`);
  return names;
}

/** Windows would take a backslash for a separator. */
const isUsable = (path: BytePath): boolean =>
  path.length < MAX_PATH_BYTES && !path.includes('\0') && (process.platform !== 'win32' || !path.includes('\\'));

const pointsOutside = (what: string, name: BytePath): Error =>
  new Error(`${what} ${displayPath(name)} points outside the artifact`);

const readTarget = (path: BytePath): BytePath => readlinkSync(bytesOf(path), 'latin1');

const readInode = (path: BytePath): bigint => lstatSync(bytesOf(path), { bigint: true }).ino;

/** As text, because Node.js replaces a negative number with the current time. */
const setTime = (path: BytePath, seconds: number): void => lutimesSync(bytesOf(path), `${seconds}`, `${seconds}`);
