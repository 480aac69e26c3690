import type { Clock } from '@steppe/runtime';
import type { FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import type { FilePosition } from '../drivers/supervisor/rotating-file.js';
import { eventFrame, isOver, readFileFrames, waitForMore, type FileFrame } from './file-frames.js';

export interface LogQuery {
  readonly task: string;
  readonly type: 'stdout' | 'stderr';
  /** Bytes from the origin; default 0. */
  readonly offset?: number;
  /**
   * Whether `offset` counts from the first remaining byte, or back from the last; default `start`. The offset 0 from the
   * `end` is the beginning of the newest file, so that a reader who follows the log sees its latest lines first.
   */
  readonly origin?: 'start' | 'end';
  /**
   * Resumes at a position that stays valid across rotations, in place of `offset` and `origin`. If its file is gone,
   * reading begins with the next one. Entries that are not regular files are skipped, as the writer skips them.
   */
  readonly from?: FilePosition;
  /** Whether to wait for more at the end. By default, reading ends with the file that was the newest at its start. */
  readonly follow?: boolean;
  /** Whether frames have `timeMs`, and are split where it changes; default false. */
  readonly timestamps?: boolean;
}

/** Access to the log directory. */
export interface LogDir {
  /** The numbers of the files `<prefix><n>`, ascending. */
  numbers(prefix: string): Promise<readonly number[]>;
  open(name: string): Promise<FileHandle>;
}

/** Reads a task's log files `<task>.<type>.<n>` as one stream, in ascending order. */
export class LogReader {
  readonly #directory: LogDir;
  readonly #clock: Clock;
  readonly #path: string;

  /** @param deps - `directory`: the path shown in frames */
  constructor(directory: LogDir, { clock, directory: path }: { readonly clock: Clock; readonly directory: string }) {
    this.#directory = directory;
    this.#clock = clock;
    this.#path = path;
  }

  async *frames(
    query: LogQuery,
    { signal }: { readonly signal?: AbortSignal | undefined } = {},
  ): AsyncGenerator<FileFrame> {
    const { follow = false } = query;
    const prefix = `${query.task}.${query.type}.`;
    const numbers = await this.#directory.numbers(prefix);
    // A task that writes faster than the caller reads would otherwise keep it reading for ever.
    const last = follow ? Infinity : (numbers.at(-1) ?? 0);
    let { number, position } = await this.#begin(prefix, numbers, query);
    while (!isOver(signal)) {
      const next = await this.#findNextNumber(prefix, number);
      if (next === undefined) {
        if (!follow || !(await waitForMore(this.#clock, signal))) return;
        continue;
      }
      const file = await this.#openIfExists(prefix + next, { skipsRefused: query.from !== undefined });
      if (file !== undefined) {
        const from = next === number ? position : 0;
        if (yield* this.#readFile(file, { prefix, number: next, position: from, follow, signal })) return;
        if (next >= last) return;
      }
      position = 0;
      number = next + 1;
    }
  }

  /**
   * Reads one file to its end; when following, until the next file exists. @returns whether the log ends with it. A
   * successor that appears later is not read, because this file may have grown too
   */
  async *#readFile(
    file: FileHandle,
    {
      prefix,
      number,
      position,
      follow,
      signal,
    }: { prefix: string; number: number; position: number; follow: boolean; signal: AbortSignal | undefined },
  ): AsyncGenerator<FileFrame, boolean> {
    try {
      const path = join(this.#path, prefix + number);
      let [isGone, isNewest] = [false, false];
      const atEnd = async () => {
        const numbers = await this.#directory.numbers(prefix);
        // Once the next file exists, this one is complete.
        if ((numbers.at(-1) ?? number) > number) return 'last';
        isNewest = !follow;
        if (isNewest) return 'stop';
        // The whole log is deleted when the allocation is garbage collected.
        isGone = !numbers.includes(number);
        return isGone ? 'last' : 'wait';
      };
      const end = yield* readFileFrames(file, { path, position, atEnd, signal }, { clock: this.#clock });
      if (isGone) yield eventFrame(path, end, 'file deleted');
      return isGone || isNewest;
    } finally {
      await file.close();
    }
  }

  /** Finds the file and position where the query starts. */
  async #begin(
    prefix: string,
    numbers: readonly number[],
    { offset = 0, origin = 'start', from }: LogQuery,
  ): Promise<{ readonly number: number; readonly position: number }> {
    if (from !== undefined) {
      // The numbers begin again after a task has deleted its logs.
      const isReset = from.number > (numbers.at(-1) ?? from.number);
      return isReset ? { number: 0, position: 0 } : { number: from.number, position: from.size };
    }
    if (origin === 'end' && offset === 0) return { number: numbers.at(-1) ?? 0, position: 0 };
    const sizes: number[] = [];
    // One at a time, because a task can create more files than the agent may open.
    for (const number of numbers) sizes.push(await this.#readSize(prefix + number));
    const total = sizes.reduce((sum, size) => sum + size, 0);
    let left = origin === 'start' ? offset : Math.max(0, total - offset);
    for (const [i, number] of numbers.entries()) {
      const size = sizes[i] ?? 0;
      const isLast = i === numbers.length - 1;
      if (left < size || isLast) return { number, position: Math.min(left, size) };
      left -= size;
    }
    return { number: 0, position: 0 };
  }

  async #readSize(name: string): Promise<number> {
    const file = await this.#openIfExists(name);
    if (file === undefined) return 0;
    try {
      return (await file.stat()).size;
    } finally {
      await file.close();
    }
  }

  async #openIfExists(name: string, { skipsRefused = false } = {}): Promise<FileHandle | undefined> {
    try {
      return await this.#directory.open(name);
    } catch (error) {
      const { code } = error as { readonly code?: string };
      // Log rotation may have deleted it since the directory was read.
      if (code === 'CLIENT_FILE_NOT_FOUND' || (skipsRefused && code === 'CLIENT_FILE_REFUSED')) return undefined;
      throw error;
    }
  }

  /** The lowest existing file number that is at least `number`. */
  async #findNextNumber(prefix: string, number: number): Promise<number | undefined> {
    return (await this.#directory.numbers(prefix)).find((each) => each >= number);
  }
}
