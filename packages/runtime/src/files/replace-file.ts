import {
  closeSync,
  fchmodSync,
  fsync,
  fsyncSync,
  linkSync,
  open,
  openSync,
  renameSync,
  unlinkSync,
  writeFile,
  writeFileSync,
} from 'node:fs';
import { rename, unlink } from 'node:fs/promises';
import { dirname } from 'node:path';
import { Writable } from 'node:stream';
import { promisify } from 'node:util';
import { syncDirectory, syncDirectorySync } from './sync-directory.js';

/** Below this size, the thread pool costs more than a write to the page cache. */
const MAX_BLOCKING_BYTES = 256 * 1_024;
/** One flush of a huge file would stall other writers to the device, such as etcd, for seconds. */
const MAX_UNFLUSHED_BYTES = 16 * 1_024 * 1_024;

type Bytes = string | Uint8Array;

interface ReplaceOptions {
  /** Applied regardless of the umask; default `0o600`. */
  readonly mode?: number;
  /**
   * The guarantee after a power cut. `directory`, the default: the new content. `file`: the old or the new content.
   * `none`: no guarantee, for files that mean nothing after a reboot.
   */
  readonly flush?: 'directory' | 'file' | 'none';
  /** Path of the temporary file, in the same directory; default `PATH.new`, so that crashes leave at most one. Concurrent writers each need their own. */
  readonly temporary?: string;
  /** Called with the written file before it gets its mode and name, for example to change its owner. */
  readonly prepare?: (descriptor: number) => void;
  /**
   * Makes the short calls on this thread, which is cheaper, but stops the process while the disk is stalled. Default: only
   * with `flush: 'none'`.
   */
  readonly mayBlock?: boolean;
}

/**
 * Replaces a file atomically and durably. A symlink in its place is replaced, not followed. A failed write leaves the old
 * file, and no temporary one.
 * @param content - the bytes, or a function that resolves when the stream has taken them all
 */
export async function replaceFile(
  path: string | Buffer,
  content: Bytes | AsyncIterable<Uint8Array> | ((out: Writable) => Promise<unknown>),
  options: ReplaceOptions = {},
): Promise<void> {
  const { flush = 'directory', temporary = `${path.toString()}.new`, mayBlock = flush === 'none' } = options;
  const descriptor = mayBlock ? createTemporarySync(temporary) : await createTemporary(temporary);
  try {
    try {
      if (typeof content === 'function') await writeFromStream(descriptor, content);
      else if (typeof content !== 'string' && !ArrayBuffer.isView(content)) {
        await appendAll(descriptor, content, flush !== 'none');
      } else if (!mayBlock || content.length > MAX_BLOCKING_BYTES) await append(descriptor, content);
      else writeFileSync(descriptor, content);
      setAttributes(descriptor, options);
      if (flush !== 'none') await promisify(fsync)(descriptor);
    } finally {
      closeSync(descriptor);
    }
    if (mayBlock) renameSync(temporary, path);
    else await rename(temporary, path);
  } catch (error) {
    discard(temporary);
    throw error;
  }
  if (flush === 'directory') await syncDirectory(dirname(temporary));
}

/** Writes in blocks, because the chunks of a socket are too small for a trip to the thread pool each. */
async function appendAll(descriptor: number, chunks: AsyncIterable<Uint8Array>, isDurable: boolean): Promise<void> {
  const block = Buffer.allocUnsafe(MAX_BLOCKING_BYTES);
  let total = 0;
  for await (const chunk of chunks) {
    for (let offset = 0; offset < chunk.length; ) {
      const filled = total % block.length;
      const part = chunk.subarray(offset, offset + block.length - filled);
      block.set(part, filled);
      offset += part.length;
      total += part.length;
      if (total % block.length === 0) await append(descriptor, block);
      if (isDurable && total % MAX_UNFLUSHED_BYTES === 0) await promisify(fsync)(descriptor);
    }
  }
  await append(descriptor, block.subarray(0, total % block.length));
}

/** The blocking form of {@link replaceFile}. */
export function replaceFileSync(path: string, content: Bytes, options: ReplaceOptions = {}): void {
  publishSync(path, content, options, renameSync);
}

/** Like {@link replaceFileSync}, but never replaces a file. @throws EEXIST */
export function createFileSync(path: string, content: Bytes, options: ReplaceOptions = {}): void {
  publishSync(path, content, options, (temporary) => {
    linkSync(temporary, path);
    unlinkSync(temporary);
  });
}

function publishSync(
  path: string,
  content: Bytes,
  options: ReplaceOptions,
  move: (from: string, to: string) => void,
): void {
  const { flush = 'directory', temporary = `${path}.new` } = options;
  const descriptor = createTemporarySync(temporary);
  try {
    try {
      writeFileSync(descriptor, content);
      setAttributes(descriptor, options);
      if (flush !== 'none') fsyncSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
    move(temporary, path);
  } catch (error) {
    discard(temporary);
    throw error;
  }
  if (flush === 'directory') syncDirectorySync(dirname(path));
}

/** Never reuses a leftover, which may be a symlink or be open in another process. */
async function createTemporary(path: string): Promise<number> {
  const create = (): Promise<number> => promisify(open)(path, 'wx', 0o600);
  return create().catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'EEXIST') throw error;
    return unlink(path).then(create);
  });
}

function createTemporarySync(path: string): number {
  try {
    return openSync(path, 'wx', 0o600);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    unlinkSync(path);
    return openSync(path, 'wx', 0o600);
  }
}

const append = (descriptor: number, chunk: Bytes): Promise<void> => promisify(writeFile)(descriptor, chunk);

async function writeFromStream(descriptor: number, produce: (out: Writable) => Promise<unknown>): Promise<void> {
  let writing: Promise<void> | undefined;
  const out = new Writable({
    write: (chunk: Buffer, _encoding, settle) =>
      void (writing = append(descriptor, chunk).then(() => settle(), settle)),
  });
  try {
    await produce(out);
  } finally {
    // A late write must not reach another file that reuses the descriptor.
    out.destroy();
    await writing;
  }
}

function setAttributes(descriptor: number, { mode, prepare }: ReplaceOptions): void {
  prepare?.(descriptor);
  if (mode !== undefined) fchmodSync(descriptor, mode);
}

function discard(temporary: string): void {
  try {
    unlinkSync(temporary);
  } catch {
    // The error of the write says more.
  }
}
