import type { Clock } from '@steppe/runtime';
import { requireMountsBelow } from '@steppe/runtime/internal';
import { isSteppeError } from '@steppe/values';
import type { Stats } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { Directory, hasCode, systemError, using, type Entry } from '../alloc-fs/directory.js';
import { listNames, Slices } from '../alloc-fs/listing.js';
import { OWN_FOLDER, PRIVATE_DIR, recordsDirectory, SHARED_DIR } from '../alloc-fs/records.js';
import { openRegular } from '../alloc-fs/regular-file.js';
import { namesBelow, resolvePath, type ResolvedPath } from '../alloc-fs/resolve-path.js';
import { SECRETS_DIR } from '../alloc-fs/secrets-mounts.js';
import { watchOnce } from '../alloc-fs/watch-once.js';
import { clientError, taskUnknown, type ClientError } from '../errors.js';
import { BINARY, detectContentType, SNIFFED_BYTES } from './content-type.js';
import { eventFrame, READ_BYTES, readFileFrames, type FileFrame } from './file-frames.js';
import { findLogNumbers } from './log-numbers.js';
import { LogReader, type LogQuery } from './log-reader.js';
import { splitByTime, timesPath } from './log-times.js';

/** A file or directory of an allocation. */
export interface AllocFile {
  readonly name: string;
  readonly isFolder: boolean;
  readonly sizeBytes: number;
  /** As `ls` shows it, such as `-rw-r--r--`. */
  readonly mode: string;
  /** Media type of the content; only in the result of {@link AllocFiles.stat}. */
  readonly contentType?: string;
  /** Unix milliseconds. */
  readonly modifiedAtMs: number;
}

export interface ReadRange {
  /** Bytes from the start; default 0. */
  readonly offset?: number;
  /** Maximum number of bytes; default: up to the end. */
  readonly limit?: number;
}

export interface StreamQuery {
  readonly path: string;
  /** Bytes from the origin; default 0. */
  readonly offset?: number;
  /** Whether `offset` counts from the first byte, or back from the last; default `start`. */
  readonly origin?: 'start' | 'end';
  /** Whether to wait for more at the end; default true. */
  readonly follow?: boolean;
}

const LOGS_PATH = join(SHARED_DIR, 'logs');
/** Entries of one directory that are listed. */
const MAX_ENTRIES = 100_000;

/**
 * Reads the files of an allocation. Paths are relative to its directory. Files outside of it, even behind symbolic links,
 * and task secrets cannot be read.
 */
export class AllocFiles {
  readonly #root: string;
  readonly #tasks: readonly string[];
  readonly #clock: Clock;

  /** @param root - the allocation's directory @param options - `tasks`: the names of its tasks */
  constructor(root: string, { tasks }: { readonly tasks: readonly string[] }, { clock }: { readonly clock: Clock }) {
    this.#root = root;
    this.#tasks = tasks;
    this.#clock = clock;
  }

  /** Lists a directory, sorted by name. @throws CLIENT_FILE_REFUSED, CLIENT_FILE_NOT_FOUND */
  async list(path: string): Promise<readonly AllocFile[]> {
    await requireMountsBelow(this.#root);
    return this.#withDirectory(path, async (directory) => {
      const names = await listNames(directory, MAX_ENTRIES + 1);
      if (names.length > MAX_ENTRIES) {
        throw refused(path, `the directory has more than ${MAX_ENTRIES} entries: ${JSON.stringify(path)}`);
      }
      const slices = new Slices();
      const files: AllocFile[] = [];
      for (const name of names.toSorted()) {
        await slices.step();
        const stats = name === OWN_FOLDER ? undefined : directory.lstat(name);
        if (stats !== undefined) files.push(describeFile(name, stats));
      }
      return files;
    });
  }

  /** @throws CLIENT_FILE_REFUSED, CLIENT_FILE_NOT_FOUND */
  async stat(path: string): Promise<AllocFile> {
    await requireMountsBelow(this.#root);
    const { entry, names } = this.#resolve(path);
    entry.close();
    const name = names.at(-1) ?? '';
    const contentType = entry.stats.isFile() ? await detectContentType(name, () => this.#start(path)) : BINARY;
    return { ...describeFile(name, entry.stats), contentType };
  }

  /** The first bytes of a file. */
  async #start(path: string): Promise<Buffer> {
    const file = await this.#open(path);
    try {
      const { buffer, bytesRead } = await file.read(Buffer.alloc(SNIFFED_BYTES), 0, SNIFFED_BYTES, 0);
      return buffer.subarray(0, bytesRead);
    } finally {
      await file.close();
    }
  }

  /** Whether the allocation has a task of this name. */
  hasTask(name: string): boolean {
    return this.#tasks.includes(name);
  }

  /** A file's bytes, in pieces of up to 256 KiB. @throws CLIENT_FILE_REFUSED, CLIENT_FILE_NOT_FOUND, CLIENT_FILE_RANGE_INVALID */
  async *read(path: string, { offset = 0, limit = Number.MAX_SAFE_INTEGER }: ReadRange = {}): AsyncGenerator<Buffer> {
    assertCount('offset', offset);
    assertCount('limit', limit);
    await requireMountsBelow(this.#root);
    const file = await this.#open(path);
    try {
      let position = offset;
      const end = offset + limit;
      while (position < end) {
        const buffer = Buffer.allocUnsafe(
          Math.min(position === offset ? READ_BYTES.first : READ_BYTES.large, end - position),
        );
        const { bytesRead } = await file.read(buffer, 0, buffer.length, position);
        if (bytesRead === 0) return;
        position += bytesRead;
        yield buffer.subarray(0, bytesRead);
      }
    } finally {
      await file.close();
    }
  }

  /**
   * Streams a file and, by default, follows it as it grows, until the signal aborts or the file is deleted or replaced.
   * @throws CLIENT_FILE_REFUSED, CLIENT_FILE_NOT_FOUND, CLIENT_FILE_RANGE_INVALID
   */
  async *stream(
    { path, offset = 0, origin = 'start', follow = true }: StreamQuery,
    { signal }: { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<FileFrame> {
    assertCount('offset', offset);
    await requireMountsBelow(this.#root);
    const file = await this.#open(path);
    try {
      const { size } = await file.stat();
      const position = origin === 'start' ? Math.min(offset, size) : Math.max(0, size - offset);
      let isGone = false;
      const atEnd = async () => {
        if (!follow) return 'stop';
        isGone = !(await this.#isAt(path, file));
        return isGone ? 'last' : 'wait';
      };
      const end = yield* readFileFrames(file, { path, position, atEnd, signal }, { clock: this.#clock });
      if (isGone) yield eventFrame(path, end, 'file deleted');
    } finally {
      await file.close();
    }
  }

  /**
   * Streams a task's log across all rotated files. With `follow` it continues until the signal aborts or the log is
   * deleted, for example when the allocation is garbage collected.
   * @throws CLIENT_TASK_UNKNOWN, CLIENT_FILE_REFUSED, CLIENT_FILE_RANGE_INVALID
   */
  logs(query: LogQuery, { signal }: { readonly signal?: AbortSignal } = {}): AsyncGenerator<FileFrame> {
    const { task, offset = 0 } = query;
    assertCount('offset', offset);
    if (!this.hasTask(task)) throw taskUnknown(task);
    const reader = new LogReader(
      {
        numbers: async (prefix) => {
          try {
            return await this.#withDirectory(LOGS_PATH, async (directory) => findLogNumbers(directory, prefix));
          } catch (error) {
            // The allocation has not been set up yet.
            if ((error as ClientError).code === 'CLIENT_FILE_NOT_FOUND') return [];
            throw error;
          }
        },
        open: (name) => this.#open(join(LOGS_PATH, name)),
      },
      { clock: this.#clock, directory: LOGS_PATH },
    );
    const frames = reader.frames(query, { signal });
    return query.timestamps === true ? this.#withTimes(frames, task) : frames;
  }

  async *#withTimes(frames: AsyncIterable<FileFrame>, task: string): AsyncGenerator<FileFrame> {
    const records = recordsDirectory(join(this.#root, task));
    for await (const frame of frames) yield* splitByTime(frame, timesPath(records, basename(frame.file)));
  }

  /**
   * Returns a text for each log `<task>.<type>` that changes whenever the log does.
   * @throws CLIENT_FILE_REFUSED, CLIENT_FILE_NOT_FOUND
   */
  logVersions(): Promise<ReadonlyMap<string, string>> {
    const names = this.#tasks.flatMap((task) => [`${task}.stdout`, `${task}.stderr`]);
    return this.#withDirectory(
      LOGS_PATH,
      async (logs) => new Map(names.map((name) => [name, readVersion(logs, name)])),
    );
  }

  /**
   * Reports only the next change of the logs, so that a busy task cannot flood the caller. Some file systems report none.
   * @returns a function that cancels the watch
   * @throws CLIENT_FILE_REFUSED, CLIENT_FILE_NOT_FOUND, or the error of a system that has no watch left
   */
  watchLogs(onChange: () => void): Promise<() => void> {
    return this.#withDirectory(LOGS_PATH, async (logs) => watchOnce(logs, onChange));
  }

  /**
   * Calls `action` with a path to a socket on which a task listens. The task cannot redirect that path out of its
   * allocation.
   * @throws CLIENT_FILE_REFUSED, CLIENT_FILE_NOT_FOUND
   */
  async withSocket<T>(path: string, action: (socketPath: string) => Promise<T>): Promise<T> {
    await requireMountsBelow(this.#root);
    return this.#with(path, async (entry) => {
      if (entry.stats.isSocket() && !entry.isLink) return action(entry.pinnedPath);
      throw refused(path, `not a socket: ${JSON.stringify(path)}`);
    });
  }

  /** Looks up a path, and the targets of symlinks on the way, inside the allocation. */
  #resolve(path: string): ResolvedPath {
    const names = namesBelow(this.#root, join(this.#root, path));
    if (names === undefined) throw escapes(path);
    const check = ([top, name]: readonly string[]): void => {
      // The file systems of macOS and Windows ignore case.
      const second = process.platform === 'linux' ? name : name?.normalize('NFKC').toLowerCase();
      if (top !== SHARED_DIR && second === SECRETS_DIR) {
        throw refused(path, `Reading secret file prohibited: ${JSON.stringify(path)}`);
      }
      if (top !== SHARED_DIR && second === PRIVATE_DIR) {
        throw refused(path, `Reading private file prohibited: ${JSON.stringify(path)}`);
      }
      if (second === OWN_FOLDER) throw refused(path, `not a path: ${JSON.stringify(path)}`);
    };
    try {
      return using(Directory.open(this.#root), (root) => resolvePath(root, names.join('/'), { check }));
    } catch (error) {
      throw clientErrorOf(error, path);
    }
  }

  async #open(path: string): Promise<FileHandle> {
    return this.#with(path, openRegular);
  }

  async #withDirectory<T>(path: string, action: (directory: Directory) => Promise<T>): Promise<T> {
    return this.#with(path, async (entry) => {
      if (entry instanceof Directory) return action(entry);
      throw systemError('ENOTDIR', `${entry.shownPath} is not a directory`);
    });
  }

  async #with<T>(path: string, action: (entry: Entry) => Promise<T>): Promise<T> {
    const { entry } = this.#resolve(path);
    try {
      return await using(entry, action);
    } catch (error) {
      throw clientErrorOf(error, path);
    }
  }

  /** Whether a path still leads to the opened file. */
  async #isAt(path: string, file: FileHandle): Promise<boolean> {
    try {
      const { dev, ino } = await file.stat();
      return using(this.#resolve(path).entry, ({ stats }) => dev === stats.dev && ino === stats.ino);
    } catch (error) {
      if (isSteppeError(error)) return false;
      throw error;
    }
  }
}

function readVersion(logs: Directory, name: string): string {
  const newest = findLogNumbers(logs, `${name}.`).at(-1) ?? 0;
  const stats = logs.lstat(`${name}.${newest}`);
  return [newest, stats?.size, stats?.mtimeMs].join();
}

const escapes = (path: string): ClientError =>
  refused(path, `Path escapes the alloc directory: ${JSON.stringify(path)}`);

const refused = (path: string, message: string): ClientError =>
  clientError({ code: 'CLIENT_FILE_REFUSED', path }, message);

function assertCount(field: string, value: number): void {
  if (Number.isSafeInteger(value) && value >= 0) return;
  throw clientError(
    { code: 'CLIENT_FILE_RANGE_INVALID', field },
    `${field} must be a non-negative integer, got ${value}`,
  );
}

/** Converts file system errors for missing files and invalid paths to errors of this package. */
function clientErrorOf(error: unknown, path: string): unknown {
  const shown = JSON.stringify(path);
  if (hasCode(error, 'ENOENT')) return notFound(path, `no such file or directory: ${shown}`, error);
  if (hasCode(error, 'ENOTDIR')) return notFound(path, `not a directory: ${shown}`, error);
  if (hasCode(error, 'EXDEV')) return escapes(path);
  if (hasCode(error, 'EFTYPE')) return refused(path, `not a file: ${shown}`);
  return hasCode(error, 'ELOOP', 'ENAMETOOLONG', 'EINVAL') ? refused(path, `not a path: ${shown}`) : error;
}

const notFound = (path: string, message: string, cause: unknown): ClientError =>
  clientError({ code: 'CLIENT_FILE_NOT_FOUND', path }, message, cause);

const describeFile = (name: string, stats: Stats): AllocFile => ({
  name,
  isFolder: stats.isDirectory(),
  sizeBytes: stats.size,
  mode: modeText(stats),
  modifiedAtMs: stats.mtimeMs,
});

function modeText(stats: Stats): string {
  const kind = stats.isDirectory()
    ? 'd'
    : stats.isSymbolicLink()
      ? 'L'
      : stats.isFIFO()
        ? 'p'
        : stats.isSocket()
          ? 'S'
          : '-';
  const rights = Array.from('rwxrwxrwx', (right, i) => ((stats.mode >> (8 - i)) & 1 ? right : '-'));
  return kind + rights.join('');
}
