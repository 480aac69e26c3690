import {
  chmodSync,
  chownSync,
  closeSync,
  constants,
  existsSync,
  fstatSync,
  lstatSync,
  mkdirSync,
  opendirSync,
  openSync,
  readlinkSync,
  renameSync,
  statSync,
  unlinkSync,
  type Stats,
} from 'node:fs';
import { rmdir, unlink } from 'node:fs/promises';
import { join } from 'node:path';

/** One path component. Names from a listing are bytes, because they need not be valid UTF-8. */
export type EntryName = string | Buffer;

export interface FileOwner {
  readonly uid: number;
  readonly gid: number;
}

const { O_DIRECTORY, O_NOFOLLOW } = constants;
/**
 * Node.js has no `openat`, but on Linux `/proc/self/fd/N/name` resolves relative to the open directory N. Other systems
 * have no driver that isolates processes, and get plain paths that are checked once.
 */
const HAS_DESCRIPTOR_PATHS = process.platform === 'linux';
/** Linux's flag, which Node.js does not name. It pins an inode without opening it, so pipes and devices see nothing. */
const O_PATH = 0o10_000_000;
/** Bounds the work for one path of a job. */
export const MAX_LEVELS = 256;

interface Pinned {
  /** `undefined` where paths are used instead. */
  readonly descriptor: number | undefined;
  readonly stats: Stats;
}

function pin(path: EntryName, flags: number): Pinned {
  if (HAS_DESCRIPTOR_PATHS) {
    const descriptor = openSync(path, O_PATH | flags);
    return { descriptor, stats: fstatSync(descriptor) };
  }
  const stats = (flags & O_NOFOLLOW) === 0 ? statSync(path) : lstatSync(path);
  if ((flags & O_DIRECTORY) === 0 || stats.isDirectory()) return { descriptor: undefined, stats };
  throw systemError('ENOTDIR', `${path.toString()} is not a directory`);
}

/** A handle on one inode. Operations on it reach that inode, whatever a task has done to its path in the meantime. */
export class Entry {
  /** The path by which it was opened; for messages, never for access. */
  readonly shownPath: string;
  /** Taken when it was opened. */
  readonly stats: Stats;
  #descriptor: number | undefined;

  constructor({ descriptor, stats }: Pinned, shownPath: string) {
    this.#descriptor = descriptor;
    this.shownPath = shownPath;
    this.stats = stats;
  }

  /** A path to this inode, valid until the handle is closed. Child processes can use it too. */
  get pinnedPath(): string {
    if (!HAS_DESCRIPTOR_PATHS) return this.shownPath;
    if (this.#descriptor === undefined) throw new Error(`${this.shownPath} is closed`);
    return `/proc/${readOwnPid()}/fd/${this.#descriptor}`;
  }

  /** Whether changing it could change a file elsewhere: a symlink, or a file with several hard links. */
  get isLink(): boolean {
    return this.stats.isSymbolicLink() || (!this.stats.isDirectory() && this.stats.nlink > 1);
  }

  chmod(mode: number): void {
    this.#requireNoLink();
    this.call(() => chmodSync(this.pinnedPath, mode));
  }

  chown({ uid, gid }: FileOwner): void {
    this.#requireNoLink();
    this.call(() => chownSync(this.pinnedPath, uid, gid));
  }

  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }

  /** Runs a system call on the pinned path. Its error names the path that users know. */
  call<T>(action: () => T): T {
    try {
      return action();
    } catch (error) {
      throw this.explain(error);
    }
  }

  /** Replaces the pinned path in the message of a system error. */
  explain(error: unknown): unknown {
    const pinned = new RegExp(`/proc/\\d+/fd/${this.#descriptor}\\b`, 'g');
    const failure = error as Error;
    failure.message = failure.message.replace(pinned, () => this.shownPath);
    if (hasCode(error, 'ENOSPC') && /\/secrets(\/|$)/.test(this.shownPath)) {
      failure.message = `no space left in ${this.shownPath}; "resources { secrets }" of the task sets its size`;
    }
    return failure;
  }

  #requireNoLink(): void {
    if (this.isLink) throw systemError('EMLINK', `${this.shownPath} is a link`);
  }
}

/** An open directory. Its methods take one path component, and none of them follows a symlink. */
export class Directory extends Entry {
  /**
   * @param path - followed like any path, so no task may be able to change it
   * @param options - `createWithMode`: creates it and its missing parents
   */
  static open(path: string, { createWithMode }: { readonly createWithMode?: number } = {}): Directory {
    // On a stalled disk, `mkdir` blocks even if the directory exists.
    if (createWithMode !== undefined && !existsSync(path)) mkdirSync(path, { recursive: true, mode: createWithMode });
    return new Directory(pin(path, O_DIRECTORY), path);
  }

  /** @throws ENOENT; ENOTDIR for anything but a directory, such as a symlink to one */
  directory(name: EntryName): Directory {
    const shown = join(this.shownPath, name.toString());
    try {
      return new Directory(pin(this.pathOf(name), O_DIRECTORY | O_NOFOLLOW), shown);
    } catch (error) {
      if (!hasCode(error, 'ENOTDIR', 'ELOOP')) throw this.explain(error);
      const reason = this.lstat(name)?.isSymbolicLink() === true ? ', but a symlink, which is not followed' : '';
      throw systemError('ENOTDIR', `${shown} is not a directory${reason}`);
    }
  }

  /**
   * Opens a directory below this one, or this one again for an empty path.
   * @param options - `create`: creates missing directories; `owner`: of those
   */
  descend(names: readonly string[], { create = false, owner }: DescendOptions = {}): Directory {
    if (names.length > MAX_LEVELS) throw systemError('ELOOP', `the path has more than ${MAX_LEVELS} levels`);
    let current = new Directory(pin(this.pinnedPath, O_DIRECTORY), this.shownPath);
    try {
      for (const name of names) {
        const isNew = create && current.mkdir(name);
        const next = current.directory(name);
        current.close();
        current = next;
        if (isNew && owner !== undefined) current.chown(owner);
      }
      return current;
    } catch (error) {
      current.close();
      throw error;
    }
  }

  /** Pins an entry of any type. @throws ENOENT */
  entry(name: EntryName): Entry {
    const pinned = this.call(() => pin(this.pathOf(name), O_NOFOLLOW));
    return new Entry(pinned, join(this.shownPath, name.toString()));
  }

  lstat(name: EntryName): Stats | undefined {
    return this.call(() => lstatSync(this.pathOf(name), { throwIfNoEntry: false }));
  }

  readLink(name: EntryName): string {
    return this.call(() => readlinkSync(this.pathOf(name)));
  }

  /** @returns `false` if the name is taken, by an entry of any type */
  mkdir(name: EntryName, mode = 0o777): boolean {
    try {
      mkdirSync(this.pathOf(name), mode);
      return true;
    } catch (error) {
      if (hasCode(error, 'EEXIST')) return false;
      throw this.explain(error);
    }
  }

  /** Runs in another thread, because it waits for the disk. */
  async rmdir(name: EntryName): Promise<void> {
    try {
      await rmdir(this.pathOf(name));
    } catch (error) {
      throw this.explain(error);
    }
  }

  /** Removes anything but a directory, if it exists. Runs in another thread, because large files take long. */
  async unlink(name: EntryName): Promise<void> {
    try {
      await unlink(this.pathOf(name));
    } catch (error) {
      if (!hasCode(error, 'ENOENT')) throw this.explain(error);
    }
  }

  unlinkSync(name: EntryName): void {
    this.call(() => unlinkSync(this.pathOf(name)));
  }

  rename(name: EntryName, target: Directory, newName: EntryName): void {
    target.call(() => this.call(() => renameSync(this.pathOf(name), target.pathOf(newName))));
  }

  /** Reads names as they are consumed, so that a caller can stop or pause in a huge directory. */
  *names(): Generator<Buffer> {
    const listing = this.call(() => opendirSync(this.pinnedPath, { encoding: 'buffer' as BufferEncoding }));
    try {
      for (let next = listing.readSync(); next !== null; next = listing.readSync()) yield Buffer.from(next.name);
    } finally {
      listing.closeSync();
    }
  }

  /** A path to an entry, for calls that do not follow its last component. Valid until this directory is closed. */
  pathOf<Name extends EntryName>(name: Name): Name extends string ? string : Buffer;
  pathOf(name: EntryName): EntryName {
    const text = typeof name === 'string' ? name : name.toString('latin1');
    if (/^\.{0,2}$|[/\0]/.test(text)) throw systemError('EINVAL', `not a file name: ${JSON.stringify(text)}`);
    const prefix = `${this.pinnedPath}/`;
    return typeof name === 'string' ? prefix + name : Buffer.concat([Buffer.from(prefix), name]);
  }
}

export interface DescendOptions {
  readonly create?: boolean;
  readonly owner?: FileOwner | undefined;
}

/** Runs an action on a handle, and closes the handle when the action, or the promise that it returns, is done. */
export function using<Handle extends Entry, T>(handle: Handle, action: (handle: Handle) => T): T {
  let isPending = false;
  try {
    const result = action(handle);
    if (!isPromise(result)) return result;
    isPending = true;
    return result.finally(() => handle.close()) as T;
  } finally {
    if (!isPending) handle.close();
  }
}

/** Opens a directory below a trusted one. @param root - see {@link Directory.open} */
export const openBelow = (root: string, names: readonly string[], options?: DescendOptions): Directory =>
  using(Directory.open(root), (directory) => directory.descend(names, options));

export const hasCode = (error: unknown, ...codes: readonly string[]): boolean =>
  codes.includes((error as NodeJS.ErrnoException).code ?? '');

/** @returns `undefined` if the entry is gone, or if a task has put something of another type in its place */
export function ifPresent<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch (error) {
    if (hasCode(error, 'ENOENT', 'ENOTDIR')) return undefined;
    throw error;
  }
}

export const systemError = (code: string, message: string): NodeJS.ErrnoException =>
  Object.assign(new Error(message), { code });

const isPromise = (value: unknown): value is Promise<unknown> =>
  typeof (value as Partial<Promise<unknown>> | undefined)?.then === 'function';

let pidInProc: string | undefined;
/** Differs from `process.pid` if `/proc` belongs to another PID namespace. */
const readOwnPid = (): string => (pidInProc ??= readlinkSync('/proc/self'));
