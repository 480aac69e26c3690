import { makeDirectoryDurablySync } from '@steppe/runtime/internal';
import { errorMessage, msToNanoseconds } from '@steppe/values';
import { lazyLibrary } from '@steppe/values/internal';
import { noMetrics, type Clock, type Metrics } from '@steppe/runtime';
import { closeSync, existsSync, fstatSync, openSync, readdirSync, readSync, renameSync, unlinkSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import type { SonicBoom } from 'sonic-boom';
import { logStreamError } from '../errors.js';
import type { LogSink } from '../hub/log-hub.js';
import { LOG_METRICS } from '../metrics.js';
import { flushAtExit, isExiting, pauseThread } from '../output/exit-flush.js';
import requireSonicBoom from './load-sonic-boom.cjs';

const loadSonicBoom = lazyLibrary(requireSonicBoom);

const FLUSH_WAIT_MS = 1_000;
/** How often lines that could not be written are tried again, if no further line comes. */
const RETRY_MS = 1_000;
const DEFAULT_NAME = 'nomad.log';
/** Readable by the agent's group only, because logs may contain internal addresses. */
const MODE = 0o640;
/** Maximum amount of data buffered while the disk is stalled; further lines are lost and counted. */
const MAX_PENDING_BYTES = 16 * 1024 * 1024;

export interface LogFileOptions {
  /** `log_file`: a file, or a directory if it ends in `/`; the file in it is then named `nomad.log`. */
  readonly path: string;
  /** `log_rotate_bytes`: starts a new file after this many bytes; 0, the default, means no limit. */
  readonly rotateBytes?: number;
  /** `log_rotate_duration` in milliseconds: starts a new file when the current one is older; default 24 h. */
  readonly rotateDurationMs?: number;
  /**
   * `log_rotate_max_files`: number of rotated files to keep; 0, the default, keeps all, and a negative number keeps none.
   */
  readonly maxFiles?: number;
}

export interface LogFileDeps {
  readonly clock: Clock;
  readonly metrics?: Metrics;
  /** Called after each write attempt, with whether lines can be written. */
  readonly onStatus?: (isWorking: boolean) => void;
  /** Called with the cause of a failed write, before `onStatus`. */
  readonly onError?: (error: Error) => void;
  /** Called whenever all lines so far have been written. */
  readonly onDrained?: () => void;
}

interface Progress {
  readonly fd: number;
  /** Size of the file before the write that is under way. */
  size: number;
  /** Bytes whose write has not been reported. */
  pending: number;
}

/** The actual path of a configured `log_file`. */
export function logFilePath(configured: string): string {
  return configured.endsWith('/') ? join(configured, DEFAULT_NAME) : configured;
}

/**
 * A log file that is renamed to `<name>-<unix nanoseconds>.log` when it is too large or too old. Writing never waits for
 * the disk. Lines stay in order, and rotation loses none.
 */
export class RotatingLogFile implements LogSink {
  /** The file currently written to. */
  readonly currentPath: string;
  readonly #rotateBytes: number;
  readonly #rotateDurationMs: number;
  readonly #maxFiles: number;
  readonly #clock: Clock;
  readonly #metrics: Metrics;
  readonly #onStatus: LogFileDeps['onStatus'];
  readonly #onError: LogFileDeps['onError'];
  readonly #onDrained: LogFileDeps['onDrained'];
  readonly #closing = new Set<Promise<void>>();
  /** Includes the writers that still finish a rotated file. */
  readonly #writers = new Map<SonicBoom, Progress>();
  #cancelExitFlush: (() => void) | undefined;
  #file: SonicBoom;
  #written = 0;
  #openedAt = 0;
  #hasRotationFailed = false;
  #closed = false;

  /**
   * Opens the file for appending and creates missing directories.
   * @throws LOG_FILE_UNWRITABLE
   */
  constructor(options: LogFileOptions, { clock, metrics = noMetrics, onStatus, onError, onDrained }: LogFileDeps) {
    this.currentPath = logFilePath(options.path);
    this.#rotateBytes = options.rotateBytes ?? 0;
    this.#rotateDurationMs = options.rotateDurationMs ?? 24 * 3_600_000;
    this.#maxFiles = options.maxFiles ?? 0;
    this.#clock = clock;
    this.#metrics = metrics;
    this.#onStatus = onStatus;
    this.#onError = onError;
    this.#onDrained = onDrained;
    try {
      makeDirectoryDurablySync(dirname(this.currentPath));
      this.#file = this.#open();
      if (endsMidLine(this.currentPath, this.#written)) this.#append('\n');
    } catch (error) {
      const detail = { code: 'LOG_FILE_UNWRITABLE', path: this.currentPath } as const;
      throw logStreamError(detail, `open ${this.currentPath}: ${errorMessage(error)}`, error);
    }
  }

  /** Appends a line and rotates the file first if necessary. Does nothing after closing. */
  write(line: string): void {
    if (this.#closed) return;
    if (this.#isDue()) this.#rotate();
    this.#append(line);
    if (isExiting()) this.flushSync();
  }

  /** Reopens the path after another program has moved the file. Earlier lines stay in the old file. */
  reopen(): void {
    if (!this.#closed) this.#replace();
  }

  /** Writes buffered lines before returning. This happens by itself when the process exits. */
  flushSync(): void {
    for (const [file, { fd, size, pending }] of this.#writers) {
      if (pending === 0) continue;
      try {
        // The writer skips what it has already passed to the thread pool, and that must come first.
        for (let ms = 0; ms < FLUSH_WAIT_MS && fstatSync(fd).size === size; ms += 1) pauseThread(1);
        file.flushSync();
      } catch (error) {
        // A rotated file may have been closed since.
        if (file === this.#file && !this.#closed) throw error;
      }
    }
  }

  /** Resolves when all lines are written and the file is closed, or writing has failed. Idempotent. */
  async close(): Promise<void> {
    if (!this.#closed) {
      this.#closed = true;
      this.#end(this.#file);
    }
    await Promise.all(this.#closing);
    this.#cancelExitFlush?.();
  }

  #append(text: string): void {
    const bytes = Buffer.from(text);
    const progress = this.#writers.get(this.#file);
    if (progress !== undefined) progress.pending += bytes.length;
    this.#cancelExitFlush ??= flushAtExit(() => this.flushSync());
    this.#written += bytes.length;
    // @ts-expect-error The library's types lack its buffer mode.
    this.#file.write(bytes);
  }

  #isDue(): boolean {
    if (this.#rotateBytes > 0 && this.#written >= this.#rotateBytes) return true;
    return this.#rotateDurationMs > 0 && this.#clock.monotonic() - this.#openedAt >= this.#rotateDurationMs;
  }

  #rotate(): void {
    try {
      // Missing if another program moved it, or an earlier attempt failed after this step.
      if (existsSync(this.currentPath)) renameSync(this.currentPath, this.#findArchivePath());
      this.#replace();
      this.#prune();
      this.#hasRotationFailed = false;
    } catch {
      this.#hasRotationFailed = true;
      // An oversized file is better than no log; the next line retries the rotation.
      this.#metrics.incrCounter(LOG_METRICS.sinkError, 1, { sink: 'file' });
    }
  }

  /** Switches to a new file immediately while the old writer finishes the old one. */
  #replace(): void {
    const next = this.#open();
    this.#end(this.#file);
    this.#file = next;
  }

  #open(): SonicBoom {
    // Opened here instead of by the writer, so that an invalid path fails immediately and the first lines need not wait.
    const fd = openSync(this.currentPath, 'a', MODE);
    this.#written = fstatSync(fd).size;
    this.#openedAt = this.#clock.monotonic();
    // In text mode, each write would copy and measure all pending text again.
    const file = new (loadSonicBoom().SonicBoom)({
      fd,
      sync: false,
      contentMode: 'buffer',
      maxLength: MAX_PENDING_BYTES,
      periodicFlush: RETRY_MS,
    });
    const count = (): void => {
      this.#metrics.incrCounter(LOG_METRICS.sinkError, 1, { sink: 'file' });
      this.#onStatus?.(false);
    };
    const progress: Progress = { fd, size: this.#written, pending: 0 };
    this.#writers.set(file, progress);
    file.on('write', (bytes: number) => {
      progress.size += bytes;
      progress.pending -= bytes;
    });
    file.on('close', () => this.#writers.delete(file));
    // A rotation fails if the directory is gone, and then nobody can read what is written.
    file.on('write', () => this.#onStatus?.(!this.#hasRotationFailed));
    file.on('drain', () => this.#onDrained?.());
    file.on('error', (error: Error) => this.#onError?.(error));
    // Lines that could not be written stay buffered.
    file.on('error', count);
    file.on('drop', count);
    return file;
  }

  #end(file: SonicBoom): void {
    const closed = new Promise<void>((resolve) => {
      file.once('close', () => resolve());
      file.once('error', () => {
        file.destroy();
        resolve();
      });
      file.end();
    });
    this.#closing.add(closed);
    void closed.then(() => this.#closing.delete(closed));
  }

  #findArchivePath(): string {
    const { directory, stem, extension } = this.#parts();
    for (let nanoseconds = msToNanoseconds(this.#clock.now()); ; nanoseconds += 1n) {
      const path = join(directory, `${stem}-${nanoseconds}${extension}`);
      if (!existsSync(path)) return path;
    }
  }

  #prune(): void {
    if (this.#maxFiles === 0) return;
    const { directory, stem, extension } = this.#parts();
    const archives = readdirSync(directory)
      .map((name) => ({ name, time: archiveTime(name, stem, extension) }))
      .filter((archive): archive is { name: string; time: bigint } => archive.time !== undefined)
      .toSorted((a, b) => (a.time < b.time ? -1 : 1));
    const surplus = archives.slice(0, Math.max(0, archives.length - Math.max(0, this.#maxFiles)));
    for (const { name } of surplus) unlinkSync(join(directory, name));
  }

  #parts(): { readonly directory: string; readonly stem: string; readonly extension: string } {
    const name = basename(this.currentPath);
    const extension = extname(name);
    return {
      directory: dirname(this.currentPath),
      stem: extension === '' ? name : name.slice(0, -extension.length),
      extension: extension === '' ? '.log' : extension,
    };
  }
}

/** Whether a crash has left half a line, which would corrupt the next one. */
function endsMidLine(path: string, size: number): boolean {
  if (size === 0) return false;
  let fd: number | undefined;
  try {
    fd = openSync(path, 'r');
    const last = Buffer.alloc(1);
    return readSync(fd, last, 0, 1, size - 1) === 1 && last.toString() !== '\n';
  } catch {
    // The agent may only have permission to write.
    return false;
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

/** The time in the name of a rotated file; `undefined` for other files. */
function archiveTime(name: string, stem: string, extension: string): bigint | undefined {
  if (!name.startsWith(`${stem}-`) || !name.endsWith(extension)) return undefined;
  const digits = name.slice(stem.length + 1, name.length - extension.length);
  return /^\d{1,20}$/.test(digits) ? BigInt(digits) : undefined;
}
