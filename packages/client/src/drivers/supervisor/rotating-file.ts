import { closeSync, fstatSync, writeSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { Directory, using } from '../../alloc-fs/directory.js';
import { listNamesSync } from '../../alloc-fs/listing.js';
import { openForAppend } from '../../alloc-fs/regular-file.js';
import { TimesWriter } from './times-writer.js';

export interface RotatingFileOptions {
  readonly folder: string;
  /** Files are named `<name>.<n>`; the newest has the highest number. */
  readonly name: string;
  /** Number of files to keep, at least 1. */
  readonly maxFiles: number;
  /** Maximum size of a file in bytes, at least 1. */
  readonly maxBytes: number;
  /** Owner of the files; default: the user of this process. */
  readonly owner?: { readonly uid: number; readonly gid: number } | undefined;
  /** The directory for the timestamps of the output: the task's `recordsDirectory`. By default, none are kept. */
  readonly timesFolder?: string | undefined;
}

/** A position in the output that stays valid across rotations. */
export interface FilePosition {
  readonly number: number;
  readonly size: number;
}

interface OpenFile {
  readonly descriptor: number;
  readonly number: number;
  size: number;
}

/** Tasks may fill the directory with other files. Beyond this number of entries, only their own logs suffer. */
const MAX_ENTRIES = 20_000;
/** Names that are skipped in search of a free one. */
const MAX_SKIPPED = 100;

/**
 * Writes task output to files of limited size and deletes the oldest ones. Writes are synchronous, so nothing is lost
 * when the process is killed. While the disk is full, output is dropped, but every write tries again.
 */
export class RotatingFile {
  readonly #options: RotatingFileOptions;
  readonly #times: TimesWriter | undefined;
  #file: OpenFile | undefined;

  constructor(options: RotatingFileOptions) {
    this.#options = options;
    const { timesFolder } = options;
    this.#times = timesFolder === undefined ? undefined : new TimesWriter({ ...options, folder: timesFolder });
    // Creates the file at once, so that the log exists even if the task writes nothing.
    this.write(new Uint8Array());
  }

  /**
   * Appends output, and never throws. @param timeMs - when the task wrote it, in Unix milliseconds, if that is known
   */
  write(data: Uint8Array, timeMs?: number): void {
    try {
      this.#file ??= using(this.#directory({ create: true }), (directory) => this.#openNewest(directory));
      for (let rest = data; rest.length > 0; ) {
        const file = this.#withSpace(this.#file);
        this.#file = file;
        // If the next file could not be created, this one may grow to twice its limit. The next write then opens the
        // directory again, which a task may have deleted together with this file.
        const { maxBytes } = this.#options;
        const space = (file.size < maxBytes ? maxBytes : 2 * maxBytes) - file.size;
        if (space <= 0) return this.close();
        const length = Math.min(rest.length, space);
        this.#times?.record(file, length, timeMs);
        const written = writeSync(file.descriptor, rest, 0, length);
        file.size += written;
        rest = rest.subarray(written);
      }
    } catch {
      this.close();
    }
  }

  /** End of the output. */
  get position(): FilePosition {
    const file = this.#file;
    // Asked for after every write of a container's output, so it must not list the directory.
    if (file !== undefined) return { number: file.number, size: fstatSync(file.descriptor).size };
    return this.#files().at(-1) ?? { number: 0, size: 0 };
  }

  /** Number of bytes written since a position, not counting deleted files. */
  writtenSince({ number, size }: FilePosition): number {
    return this.#files()
      .filter((file) => file.number >= number)
      .reduce((bytes, file) => bytes + (file.number === number ? Math.max(0, file.size - size) : file.size), 0);
  }

  close(): void {
    const file = this.#file;
    this.#file = undefined;
    this.#times?.close();
    if (file !== undefined) closeQuietly(file.descriptor);
  }

  /** Tasks can replace the log directory, and with a mount of their allocation also its parent `alloc`. */
  #directory({ create = false } = {}): Directory {
    const directory = resolve(this.#options.folder);
    const parent = dirname(directory);
    const [trusted, ...names] =
      basename(parent) === 'alloc' ? [dirname(parent), 'alloc', basename(directory)] : [parent, basename(directory)];
    const root = Directory.open(trusted, create ? { createWithMode: 0o777 } : {});
    return using(root, () => root.descend(names, { create }));
  }

  /** Appends to the newest existing file. */
  #openNewest(directory: Directory): OpenFile {
    const newest = this.#listNumbers(directory).at(-1) ?? 0;
    return this.#open(directory, newest) ?? this.#openAfter(directory, newest);
  }

  #withSpace(file: OpenFile): OpenFile {
    if (file.size < this.#options.maxBytes) return file;
    try {
      return using(this.#directory(), (directory) => {
        const next = this.#openAfter(directory, file.number);
        this.#removeOld(directory, next.number);
        closeQuietly(file.descriptor);
        return next;
      });
    } catch {
      return file;
    }
  }

  /** Opens a file with the next free number, skipping anything that a task has put there. */
  #openAfter(directory: Directory, number: number): OpenFile {
    for (let next = number + 1; next <= number + MAX_SKIPPED; next += 1) {
      const file = directory.lstat(this.#name(next)) === undefined ? this.#open(directory, next) : undefined;
      if (file !== undefined) return file;
    }
    throw new Error(`the names after ${this.#name(number)} are taken`);
  }

  #open(directory: Directory, number: number): OpenFile | undefined {
    const file = openForAppend(directory, this.#name(number), this.#options.owner);
    return file === undefined ? undefined : { ...file, number };
  }

  #removeOld(directory: Directory, newest: number): void {
    try {
      for (const number of this.#listNumbers(directory)) {
        const name = this.#name(number);
        const isOld = number <= newest - this.#options.maxFiles;
        if (isOld && directory.lstat(name)?.isDirectory() === false) directory.unlinkSync(name);
      }
    } catch {
      // Retried at the next rotation.
    }
  }

  /** The existing files, oldest first. */
  #files(): readonly FilePosition[] {
    try {
      return using(this.#directory(), (directory) =>
        this.#listNumbers(directory).map((number) => ({
          number,
          size: directory.lstat(this.#name(number))?.size ?? 0,
        })),
      );
    } catch {
      // The directory has been removed or replaced.
      return [];
    }
  }

  /** Numbers of the existing files, ascending. */
  #listNumbers(directory: Directory): readonly number[] {
    const prefix = `${this.#options.name}.`;
    return listNamesSync(directory, MAX_ENTRIES)
      .filter((file) => file.startsWith(prefix) && /^\d{1,9}$/.test(file.slice(prefix.length)))
      .map((file) => Number(file.slice(prefix.length)))
      .sort((a, b) => a - b);
  }

  #name(number: number): string {
    return `${this.#options.name}.${number}`;
  }
}

function closeQuietly(descriptor: number): void {
  try {
    closeSync(descriptor);
  } catch {
    // Unwritten data is lost, but the descriptor is released anyway.
  }
}
