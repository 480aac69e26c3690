import { replaceFile as replacePath } from '@steppe/runtime/internal';
import { randomBytes } from 'node:crypto';
import { closeSync, constants, fchownSync, fstatSync, openSync, readSync, type Stats } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import {
  hasCode,
  ifPresent,
  systemError,
  using,
  type Directory,
  type Entry,
  type EntryName,
  type FileOwner,
} from './directory.js';

const { O_APPEND, O_CREAT, O_EXCL, O_NONBLOCK, O_RDONLY, O_WRONLY } = constants;
const OTHERS_READ = 0o004;
const OWNER_WRITE = 0o200;
/** Without setuid and setgid: a job chooses the content, the mode and the owner of its templates. */
const PERMISSION_BITS = 0o777;

export interface FileAttributes {
  /** Permission bits. */
  readonly mode: number;
  /** Missing ids stay those of the agent. */
  readonly uid?: number | undefined;
  readonly gid?: number | undefined;
}

/** Opens a regular file for reading. @throws EFTYPE for anything else */
export async function openRegular(entry: Entry): Promise<FileHandle> {
  requireReadable(entry);
  try {
    return await open(entry.pinnedPath, O_RDONLY | O_NONBLOCK);
  } catch (error) {
    throw entry.explain(error);
  }
}

/** Reads a regular file, as large as it was when it was pinned. @throws EFTYPE; EFBIG above `maxBytes` */
export async function readRegular(entry: Entry, maxBytes: number): Promise<Buffer> {
  const buffer = bufferFor(entry, maxBytes);
  const file = await openRegular(entry);
  try {
    const { bytesRead } = await file.read(buffer, 0, buffer.length, 0);
    return buffer.subarray(0, bytesRead);
  } finally {
    await file.close();
  }
}

/** Like {@link readRegular}, for small files. */
export function readRegularSync(entry: Entry, maxBytes: number): Buffer {
  const buffer = bufferFor(entry, maxBytes);
  const descriptor = entry.call(() => openSync(entry.pinnedPath, O_RDONLY | O_NONBLOCK));
  try {
    return buffer.subarray(0, readSync(descriptor, buffer, 0, buffer.length, 0));
  } finally {
    closeSync(descriptor);
  }
}

/** Replaces a file atomically. A link in its place is replaced too, not followed. */
export async function replaceFile(
  directory: Directory,
  name: EntryName,
  content: Uint8Array | AsyncIterable<Uint8Array>,
  { mode, uid = -1, gid = -1 }: FileAttributes,
): Promise<void> {
  // Unpredictable, so that a task cannot take the name first.
  const draft = `.${randomBytes(8).toString('hex')}.new`;
  const prepare = (descriptor: number): void => {
    // Throws if the directory was closed during the write, when its pinned path may lead to another one.
    directory.pathOf(name);
    if (uid !== -1 || gid !== -1) fchownSync(descriptor, uid, gid);
  };
  try {
    // Not flushed, like the files that tasks write themselves.
    await replacePath(directory.pathOf(name), content, {
      temporary: directory.pathOf(draft),
      mode: mode & PERMISSION_BITS,
      flush: 'none',
      prepare,
    });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === 'fchown' && hasCode(error, 'EPERM')) {
      throw systemError(
        'EPERM',
        `only an agent that runs as root can give ${name.toString()} to another user or group`,
      );
    }
    throw directory.explain(error);
  }
}

/**
 * Like {@link replaceFile}, but a file with the same content only gets the attributes.
 * @param options - `keepInode`: overwrites a regular file in place, so readers may see a mix of both contents
 * @returns whether the content is new
 */
export async function updateFile(
  directory: Directory,
  name: string,
  content: Uint8Array,
  { keepInode = false, ...attributes }: FileAttributes & { readonly keepInode?: boolean },
): Promise<boolean> {
  const present = ifPresent(() => directory.entry(name));
  try {
    if (present !== undefined && (await keepIfSame(present, content, attributes))) return false;
    const isWritten =
      keepInode &&
      present !== undefined &&
      isOnlyName(directory, name, present) &&
      (await overwrite(present, content, attributes));
    if (!isWritten) await replaceFile(directory, name, content, attributes);
    return true;
  } finally {
    present?.close();
  }
}

/** Checks the name again, because a task may have removed its hard link to a foreign file while that was pinned. */
function isOnlyName(directory: Directory, name: string, { stats, isLink }: Entry): boolean {
  const now = directory.lstat(name);
  return stats.isFile() && !isLink && now?.ino === stats.ino && now.dev === stats.dev && now.nlink === 1;
}

/** @returns `false` if the file cannot be opened, for example because a task executes it or holds a lease on it */
async function overwrite(entry: Entry, content: Uint8Array, attributes: FileAttributes): Promise<boolean> {
  // An agent without root cannot write to its own read-only files.
  if (process.getuid?.() === entry.stats.uid && entry.stats.uid !== 0) entry.chmod(entry.stats.mode | OWNER_WRITE);
  const file = await open(entry.pinnedPath, O_WRONLY | O_NONBLOCK).catch(() => undefined);
  if (file === undefined) return false;
  try {
    // First, so that the new content never has permissions that a task has chosen.
    await file.chmod(attributes.mode & PERMISSION_BITS);
    applyOwner(entry, attributes);
    // Truncated last, so that it is never empty in between.
    await file.writeFile(content);
    await file.truncate(content.length);
    return true;
  } catch (error) {
    throw entry.explain(error);
  } finally {
    await file.close();
  }
}

function applyOwner(file: Entry, { uid = file.stats.uid, gid = file.stats.gid }: FileAttributes): void {
  if (uid !== file.stats.uid || gid !== file.stats.gid) file.chown({ uid, gid });
}

async function keepIfSame(file: Entry, content: Uint8Array, attributes: FileAttributes): Promise<boolean> {
  const { mode } = attributes;
  if (!file.stats.isFile() || file.isLink || file.stats.size !== content.length) return false;
  // An agent without root may be unable to read a file that it has written.
  const present = await readRegular(file, content.length).catch(() => undefined);
  if (present?.equals(content) !== true) return false;
  if ((file.stats.mode & 0o7777) !== (mode & PERMISSION_BITS)) file.chmod(mode & PERMISSION_BITS);
  applyOwner(file, attributes);
  return true;
}

/**
 * Opens a file for appending, and creates it if it is missing.
 * @returns `undefined` if the name is taken by a link or by anything but a regular file
 */
export function openForAppend(
  directory: Directory,
  name: string,
  owner: FileOwner | undefined,
): { readonly descriptor: number; readonly size: number } | undefined {
  const descriptor = createFile(directory, name) ?? using(directory.entry(name), reopenForAppend);
  if (descriptor === undefined) return undefined;
  try {
    if (owner !== undefined) fchownSync(descriptor, owner.uid, owner.gid);
    return { descriptor, size: fstatSync(descriptor).size };
  } catch (error) {
    closeSync(descriptor);
    throw error;
  }
}

function createFile(directory: Directory, name: string): number | undefined {
  try {
    return openSync(directory.pathOf(name), O_WRONLY | O_APPEND | O_CREAT | O_EXCL, 0o644);
  } catch (error) {
    if (hasCode(error, 'EEXIST')) return undefined;
    throw directory.explain(error);
  }
}

/** With `O_NONBLOCK`, the call fails instead of waiting for a lease that the task holds on the file. */
const reopenForAppend = (file: Entry): number | undefined =>
  file.stats.isFile() && !file.isLink ? openSync(file.pinnedPath, O_WRONLY | O_APPEND | O_NONBLOCK) : undefined;

function bufferFor(entry: Entry, maxBytes: number): Buffer {
  requireReadable(entry);
  if (entry.stats.size > maxBytes) throw systemError('EFBIG', `${entry.shownPath} is larger than ${maxBytes} bytes`);
  return Buffer.allocUnsafe(entry.stats.size);
}

function requireReadable({ stats, shownPath }: Entry): void {
  if (!stats.isFile()) throw systemError('EFTYPE', `${shownPath} is not a regular file`);
  if (isPrivateLink(stats)) throw systemError('EFTYPE', `${shownPath} is a hard link to a private file of root`);
}

/** Without `fs.protected_hardlinks`, a task can link any file of the node into its directory. */
export const isPrivateLink = ({ nlink, uid, mode }: Stats): boolean =>
  nlink > 1 && uid === 0 && (mode & OTHERS_READ) === 0;
