import type { FilePosition } from '@steppe/client';
import type { RotatingFile } from '@steppe/client/internal';
import type { Clock } from '@steppe/runtime';
import { nanosecondsToMs, parseRfc3339 } from '@steppe/values';
import { crc32 } from 'node:zlib';
import type { LogEntry } from './log-decoder.js';
import type { StampedOutput } from './stamped-output.js';

/** How far one output of a container has been written to the task's log files. */
export interface LogPosition {
  /** Time of the latest entry; empty if there was none, or if entries have no times. */
  readonly time: string;
  /** Number of entries with that time; without times, the number of bytes. */
  readonly count: number;
  /** CRC-32 of the latest entry. Earlier releases did not store it. */
  readonly checksum?: number | undefined;
  /** Whether the latest entry does not end its line. */
  readonly isPartial?: boolean;
  readonly file: FilePosition;
}

type Entry = Pick<LogEntry, 'time' | 'data'>;

/** The search for the latest entry in a replay. */
interface Search {
  readonly timeNs: bigint;
  /** The entries with that time so far. */
  readonly candidates: Entry[];
}

const NEWLINE = 0x0a;

/**
 * Writes one output stream of a container to the task's log files. After an interruption, the engine replays part of
 * the output; what the files already contain is skipped.
 */
export class TaskLog {
  readonly #file: RotatingFile;
  #time: string;
  #count: number;
  #checksum: number | undefined;
  #isPartial: boolean;
  #search: Search | undefined;
  /** Number of bytes after the latest entry which the files already contain. */
  #written: number;
  /** Whether that number includes timestamps. */
  readonly #countsTimestamps: boolean;

  /**
   * @param position - saved earlier; by default, the container's output begins at the end of the file
   * @param stamped - takes the place of the position
   */
  constructor(file: RotatingFile, position?: LogPosition, stamped?: StampedOutput) {
    this.#file = file;
    this.#time = stamped?.time ?? position?.time ?? '';
    this.#count = stamped === undefined ? (position?.count ?? 0) : 0;
    this.#checksum = position === undefined || stamped !== undefined ? 0 : position.checksum;
    this.#isPartial = position?.isPartial === true;
    this.#written = stamped?.bytes ?? (position === undefined ? 0 : file.writtenSince(position.file));
    this.#countsTimestamps = stamped !== undefined;
    this.rewind();
  }

  /** Whether the files already contain some of the output that is still to come. */
  get isBehind(): boolean {
    return this.#written > 0;
  }

  /** Not valid for a restart while {@link TaskLog.isBehind}. */
  get position(): LogPosition {
    const latest = { time: this.#time, count: this.#count, checksum: this.#checksum, isPartial: this.#isPartial };
    return { ...latest, file: this.#file.position };
  }

  /** Called when the engine replays an earlier part of the output. */
  rewind(): void {
    if (this.#time === '') {
      this.#written += this.#count;
      this.#count = 0;
    } else {
      this.#search = { timeNs: parseRfc3339(this.#time), candidates: [] };
    }
  }

  /** Called when the replay begins after the latest entry, so that bytes cannot be counted from there. */
  skipGap(): void {
    this.#written = 0;
  }

  /**
   * Whether an entry shows that the engine has gone back in its log, as Docker 20 does after some rotations. Docker gives
   * each line a later time than the one before, unless the clock has been set back.
   */
  isRepeated({ time, data }: Entry, clock: Pick<Clock, 'now'>): boolean {
    if (this.#search !== undefined || time > this.#time || time.length !== this.#time.length) return false;
    if (time === this.#time) return time.includes('.') && !this.#isPartial && crc32(data) === this.#checksum;
    return nanosecondsToMs(parseRfc3339(this.#time)) <= clock.now();
  }

  add(entry: Entry): void {
    const search = this.#search;
    if (search !== undefined) {
      const timeNs = parseRfc3339(entry.time);
      if (timeNs < search.timeNs) return;
      if (timeNs === search.timeNs && search.candidates.length < this.#count) {
        if (search.candidates.push(entry) === this.#count) this.endReplay();
        return;
      }
      this.endReplay();
    }
    this.#append(entry);
  }

  /**
   * Decides which of the entries with the latest time are new. Many entries can have the same time, and the engine may
   * have dropped the first of them, so their number alone does not tell.
   */
  endReplay(): void {
    const candidates = this.#search?.candidates ?? [];
    this.#search = undefined;
    if (candidates.length === 0) return;
    const checksum = this.#checksum;
    this.#count = candidates.findLastIndex(({ data }) => checksum === undefined || crc32(data) === checksum) + 1;
    if (this.#count === 0) this.skipGap();
    for (const entry of candidates.slice(this.#count)) this.#append(entry);
  }

  close(): void {
    this.#file.close();
  }

  #append({ time, data }: Entry): void {
    const prefix = this.#countsTimestamps && time !== '' ? time.length + 1 : 0;
    const skipped = Math.min(this.#written, prefix + data.length);
    this.#written -= skipped;
    this.#count = time === this.#time ? this.#count + (time === '' ? data.length : 1) : 1;
    this.#time = time;
    this.#checksum = crc32(data);
    this.#isPartial = data.at(-1) !== NEWLINE;
    const rest = data.subarray(Math.max(0, skipped - prefix));
    if (rest.length > 0) this.#file.write(rest, Date.parse(time) || undefined);
  }
}
