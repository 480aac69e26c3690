import {
  closeSync,
  constants,
  fstatSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { decodeSpan, encodeSpan, SPAN_BYTES, TIMES_SUFFIX, timesPath, type TimeSpan } from '../../files/log-times.js';

export interface TimesWriterOptions {
  readonly folder: string;
  /** The log files are named `<name>.<n>`. */
  readonly name: string;
  readonly maxFiles: number;
  /** Maximum size of a log file. */
  readonly maxBytes: number;
}

interface LogFile {
  readonly descriptor: number;
  readonly number: number;
}

interface OpenTimes {
  readonly descriptor: number;
  /** The number of the log file. */
  readonly number: number;
  count: number;
  last: TimeSpan | undefined;
  /** Whether the last span ends with the latest write, so that the next write can extend it. */
  isGrowing: boolean;
}

/** One span is allowed for this many bytes of a log file. A task that writes less per second loses its oldest times. */
const LOG_BYTES_PER_SPAN = 96;
const MIN_SPANS = 64;
const MAX_SPANS = 262_144;

/** Records when the output in a series of log files was written, in the format of `log-times.ts`. Never throws. */
export class TimesWriter {
  readonly #options: TimesWriterOptions;
  readonly #maxSpans: number;
  #times: OpenTimes | undefined;

  constructor(options: TimesWriterOptions) {
    this.#options = options;
    this.#maxSpans = Math.min(MAX_SPANS, Math.max(MIN_SPANS, Math.floor(options.maxBytes / LOG_BYTES_PER_SPAN)));
  }

  /**
   * Call this before the bytes are appended, so that a reader who follows the log finds their time.
   * @param timeMs - when the bytes were written, or `undefined` if that is unknown
   */
  record(log: LogFile, length: number, timeMs: number | undefined): void {
    try {
      if (this.#times?.number !== log.number) this.close();
      const times = (this.#times ??= this.#open(log.number));
      const second = timeMs === undefined ? undefined : Math.floor(timeMs / 1_000);
      const { last, isGrowing } = times;
      if (isGrowing && last !== undefined && last.second === second)
        return put(times, times.count - 1, { ...last, end: last.end + length });
      // Another writer may have appended to the log, or truncated it.
      const start = fstatSync(log.descriptor).size;
      forgetBeyond(times, start);
      times.isGrowing = second !== undefined;
      if (second === undefined) return;
      if (times.count >= this.#maxSpans) dropOlderHalf(times);
      put(times, times.count, { start, end: start + length, second });
    } catch {
      // The time of these bytes stays unknown.
      this.close();
    }
  }

  close(): void {
    const times = this.#times;
    this.#times = undefined;
    try {
      if (times !== undefined) closeSync(times.descriptor);
    } catch {
      // The descriptor is released anyway.
    }
  }

  #open(number: number): OpenTimes {
    const { folder, name } = this.#options;
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    this.#removeOthers(number);
    const descriptor = openSync(timesPath(folder, `${name}.${number}`), constants.O_RDWR | constants.O_CREAT, 0o600);
    try {
      const count = Math.floor(fstatSync(descriptor).size / SPAN_BYTES);
      const last = count === 0 ? undefined : decodeSpan(readFrom(descriptor, count - 1, 1));
      return { descriptor, number, count, last, isGrowing: false };
    } catch (error) {
      closeSync(descriptor);
      throw error;
    }
  }

  /** Removes the times of log files that are gone. The numbers begin again after a task has deleted its logs. */
  #removeOthers(newest: number): void {
    const { folder, name, maxFiles } = this.#options;
    for (const file of readdirSync(folder)) {
      if (!file.startsWith(`${name}.`) || !file.endsWith(TIMES_SUFFIX)) continue;
      const number = Number(file.slice(name.length + 1, -TIMES_SUFFIX.length));
      if (number > newest || number <= newest - maxFiles) rmSync(join(folder, file), { force: true });
    }
  }
}

function put(times: OpenTimes, index: number, span: TimeSpan): void {
  const written = writeSync(times.descriptor, encodeSpan(span), 0, SPAN_BYTES, index * SPAN_BYTES);
  if (written < SPAN_BYTES) throw new Error('the disk is full');
  times.count = index + 1;
  times.last = span;
}

/** Cuts the spans to the size of the log, so that new output does not get the times of lost or deleted bytes. */
function forgetBeyond(times: OpenTimes, size: number): void {
  const { last } = times;
  if (last === undefined || last.end <= size) return;
  if (last.start <= size) return put(times, times.count - 1, { ...last, end: size });
  ftruncateSync(times.descriptor);
  times.count = 0;
  times.last = undefined;
}

/**
 * Each span is valid at any position in the file, so a concurrent reader may miss a time, but never gets a wrong one.
 */
function dropOlderHalf(times: OpenTimes): void {
  const kept = Math.floor(times.count / 2);
  const bytes = readFrom(times.descriptor, times.count - kept, kept);
  writeSync(times.descriptor, bytes, 0, bytes.length, 0);
  ftruncateSync(times.descriptor, bytes.length);
  times.count = kept;
}

function readFrom(descriptor: number, index: number, count: number): Buffer {
  const bytes = Buffer.alloc(count * SPAN_BYTES);
  readSync(descriptor, bytes, 0, bytes.length, index * SPAN_BYTES);
  return bytes;
}
