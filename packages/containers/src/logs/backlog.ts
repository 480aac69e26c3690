import type { Clock } from '@steppe/runtime';
import { nanosecondsToMs, parseRfc3339 } from '@steppe/values';
import type { LogEntry } from './log-decoder.js';

/** What Docker's `json-file` driver adds to each entry. */
const ENTRY_OVERHEAD_BYTES = 70;
/** Files below this size can fill up before any delay shows. */
export const MIN_FOLLOWED_BYTES = 256 * 1_024;
const SAMPLES_PER_FILE = 16;
/** The backlog at which following becomes unsafe, as a part of a file. */
const SAFE_PART = 1 / 4;

/**
 * Estimates how far one read of Docker's log is behind its writer. When a follower reaches the end of a file, Docker
 * goes on with the newest one and silently skips those between. A read that does not follow gets all files.
 */
export class Backlog {
  readonly #fileBytes: number;
  readonly #clock: Clock;
  #bytes = 0;
  #sample: { readonly time: string; readonly offset: number } | undefined;

  /** @param fileBytes - size at which the engine rotates its log */
  constructor(fileBytes: number, clock: Clock) {
    this.#fileBytes = fileBytes;
    this.#clock = clock;
  }

  /** Whether so much has arrived that the next read should not follow either. */
  get isLarge(): boolean {
    return this.#bytes >= this.#fileBytes * SAFE_PART;
  }

  /** Counts a new entry. @returns whether following is still safe */
  add({ time, data }: LogEntry): boolean {
    const sample = (this.#sample ??= { time, offset: this.#bytes });
    this.#bytes += data.length + ENTRY_OVERHEAD_BYTES;
    if (this.#fileBytes < MIN_FOLLOWED_BYTES) return false;
    const bytes = this.#bytes - sample.offset;
    if (bytes < this.#fileBytes / SAMPLES_PER_FILE) return true;
    this.#sample = undefined;
    const timeMs = nanosecondsToMs(parseRfc3339(time));
    const bytesPerMs = bytes / Math.max(1, timeMs - nanosecondsToMs(parseRfc3339(sample.time)));
    return (this.#clock.now() - timeMs) * bytesPerMs < this.#fileBytes * SAFE_PART;
  }
}
