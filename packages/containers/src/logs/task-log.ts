import type { FilePosition, RotatingFile } from '@steppe/client';
import { parseRfc3339 } from '@steppe/domain';
import type { LogEntry } from './log-decoder.js';

/** How far one output of a container has been written to the task's log files. */
export interface LogPosition {
  /** Time of the latest entry; empty if there was none, or if entries have no times. */
  readonly time: string;
  /** Number of entries with that time; without times, the number of bytes. */
  readonly count: number;
  readonly file: FilePosition;
}

interface Replay {
  /** Time of the latest entry before the interruption. */
  readonly timeNs: bigint;
  /** Number of entries with that time which are still to come. */
  entries: number;
  /** Number of bytes after those which the files already contain. */
  bytes: number;
}

/**
 * Writes one output stream of a container to the task's log files. After an interruption, the engine replays part of
 * the output; what the files already contain is skipped.
 */
export class TaskLog {
  readonly #file: RotatingFile;
  #time: string;
  #count: number;
  /** What to skip of a replay; `undefined` when it is over. */
  #replay: Replay | undefined;
  /** Position before the replay, which stays valid until it is over. */
  #anchor: LogPosition | undefined;

  /** @param position - saved earlier; by default, the container's output begins at the end of the file */
  constructor(file: RotatingFile, position?: LogPosition) {
    this.#file = file;
    this.#time = position?.time ?? '';
    this.#count = position?.count ?? 0;
    if (position !== undefined) this.#expectReplay(position, file.writtenSince(position.file));
  }

  /** Whether the files already contain some of the output that is still to come. */
  get isBehind(): boolean {
    return (this.#replay?.bytes ?? 0) > 0;
  }

  get position(): LogPosition {
    if (this.#anchor !== undefined && this.isBehind) return this.#anchor;
    return { time: this.#time, count: this.#count, file: this.#file.position };
  }

  /** Called when the engine replays an earlier part of the output. */
  rewind(): void {
    this.#expectReplay(this.position, this.#replay?.bytes ?? 0);
  }

  add({ time, data }: Pick<LogEntry, 'time' | 'data'>): void {
    const rest = this.#replay === undefined ? data : this.#unwritten(this.#replay, time, data);
    if (rest === undefined) return;
    this.#count = time === this.#time ? this.#count + (time === '' ? data.length : 1) : 1;
    this.#time = time;
    if (rest.length > 0) this.#file.write(rest);
  }

  close(): void {
    this.#file.close();
  }

  /** @param bytes - written after that position */
  #expectReplay(position: LogPosition, bytes: number): void {
    this.#anchor = position;
    const hasTimes = this.#time !== '';
    this.#replay = {
      timeNs: hasTimes ? parseRfc3339(this.#time) : 0n,
      entries: hasTimes ? this.#count : 0,
      bytes: bytes + (hasTimes ? 0 : this.#count),
    };
    if (!hasTimes) this.#count = 0;
  }

  /** @returns the part of an entry that the files lack; `undefined` for an entry before the position */
  #unwritten(repeated: Replay, time: string, data: Buffer): Buffer | undefined {
    if (repeated.entries > 0) {
      const timeNs = parseRfc3339(time);
      if (timeNs < repeated.timeNs) return undefined;
      if (timeNs === repeated.timeNs) {
        repeated.entries -= 1;
        return undefined;
      }
      repeated.entries = 0;
    }
    const written = Math.min(repeated.bytes, data.length);
    repeated.bytes -= written;
    if (repeated.bytes === 0) this.#replay = undefined;
    return data.subarray(written);
  }
}
