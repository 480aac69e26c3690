import { ClockWatch, makeDirectoryDurablySync, requireMounts } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { noMetrics, TimeSlicer, type Clock, type LogLevel, type Metrics, type Timer } from '@steppe/runtime';
import { readdirSync, renameSync, unlinkSync, writeFileSync } from 'node:fs';
import { open, unlink, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { logStreamError } from '../errors.js';
import { PRINTS_AT_ONCE } from '../hub/formatted-record.js';
import type { RecordSink } from '../hub/log-hub.js';
import type { PublishedRecord } from '../hub/published-record.js';
import { LOG_METRICS } from '../metrics.js';
import { SLICE_MS, type LogHistory, type SequenceRange, type TailQuery } from './log-history.js';
import { endLine, inspectSegment, MAX_LINE_BYTES, readSegment, segmentName, type RingSegment } from './ring-segment.js';
import { encodeStoredRecord, type StoredRecord } from './stored-record.js';

/** The ring deletes whole segments. With this many, each deletion loses only a small part. */
const SEGMENTS = 8;
const MIN_SEGMENT_BYTES = 64 * 1024;
/** Limit for an agent in a restart loop, which leaves many small files. */
const MAX_SEGMENTS = 256;
/** Corrupt segments that are kept for inspection. Each power cut may add one. */
const MAX_UNREADABLE = 2;
/** Maximum delay before a record is written, so that records can be written in batches. */
const WRITE_DELAY_MS = 50;
/** Maximum amount of data buffered while the disk is stalled; further records are lost to the ring and counted. */
const MAX_PENDING_BYTES = 8 * 1024 * 1024;
const DIRECTORY_MODE = 0o700;
const FILE_MODE = 0o640;

export interface LogRingOptions {
  /** Directory used only by the ring. */
  readonly path: string;
  /** Maximum disk usage in bytes; at least half a mebibyte is used. */
  readonly maxBytes: number;
  /** Milliseconds after which a record expires; 0 means never. */
  readonly maxAgeMs: number;
  /** Records from this level are kept even if no reader needs them; default the agent's level. */
  readonly level?: LogLevel;
}

export interface LogRingDeps {
  readonly clock: Clock;
  readonly metrics?: Metrics;
  /** Called after each write attempt, with whether lines can be written. */
  readonly onStatus?: (isWorking: boolean) => void;
}

interface Pending {
  readonly sequence: number;
  readonly time: number;
  readonly line: string;
  readonly bytes: number;
}

/**
 * Keeps the newest records on disk, limited in bytes and age. Stores everything the hub accepts, so that numbers have
 * no gaps; records that are missing anyway (deleted, or lost to a crash or a full disk) are identified by their
 * numbers. Logging never waits for the disk. A crash loses the most recent records, because nothing is fsynced.
 */
export class LogRing implements RecordSink, LogHistory {
  readonly [PRINTS_AT_ONCE] = true;
  readonly level?: LogLevel;
  readonly firstSequence: number;
  readonly #options: LogRingOptions;
  readonly #clock: Clock;
  readonly #watch: ClockWatch;
  readonly #metrics: Metrics;
  readonly #onStatus: LogRingDeps['onStatus'];
  readonly #segmentBytes: number;
  /** Oldest first. */
  readonly #segments: RingSegment[] = [];
  /** Sequence numbers that no record ever had: those skipped after a graceful stop. */
  readonly #unused: SequenceRange[] = [];
  #next: number;
  #pending: Pending[] = [];
  #pendingBytes = 0;
  #delay: Timer | undefined;
  #writing: Promise<void> | undefined;
  /** The newest segment, unless writing to it has failed. */
  #current: RingSegment | undefined;
  #file: FileHandle | undefined;
  #closed = false;

  /**
   * Recovers the segments of an earlier run.
   * @throws LOG_RING_UNUSABLE
   */
  constructor(options: LogRingOptions, { clock, metrics = noMetrics, onStatus }: LogRingDeps) {
    this.#options = options;
    this.#clock = clock;
    this.#watch = new ClockWatch(clock);
    this.#metrics = metrics;
    this.#onStatus = onStatus;
    if (options.level !== undefined) this.level = options.level;
    this.#segmentBytes = Math.max(MIN_SEGMENT_BYTES, Math.floor(options.maxBytes / SEGMENTS));
    try {
      // This can create the data directory, on which stored files rely.
      makeDirectoryDurablySync(options.path, DIRECTORY_MODE);
      this.#takeOver();
      // A crash may have lost records whose numbers were already seen. Starting from the current time avoids reusing them.
      const last = this.#segments.at(-1);
      const used = Math.max(last?.endedAt ?? 0, (last?.last ?? 0) + 1);
      this.firstSequence = Math.max(Math.floor(clock.now()) * 1_000, used);
      this.#next = this.firstSequence;
      this.#current = this.#createSegment(this.firstSequence);
      // Created now, so that a crash before the first record does not look like a graceful stop.
      writeFileSync(this.#current.path, '', { mode: FILE_MODE });
    } catch (error) {
      const detail = { code: 'LOG_RING_UNUSABLE', path: options.path } as const;
      throw logStreamError(detail, `log_ring: ${options.path}: ${errorMessage(error)}`, error);
    }
    for (const [i, { endedAt }] of this.#segments.entries()) {
      const to = (this.#segments[i + 1]?.first ?? this.firstSequence) - 1;
      if (endedAt !== undefined && endedAt <= to) this.#unused.push({ from: endedAt, to });
    }
    this.#forget();
  }

  write({ sequence, record }: PublishedRecord): void {
    if (this.#closed) return;
    this.#next = sequence + 1;
    const line = encodeStoredRecord(sequence, record);
    const bytes = Buffer.byteLength(line);
    if (bytes > MAX_LINE_BYTES || this.#pendingBytes + bytes > MAX_PENDING_BYTES) {
      this.#countLoss();
      return;
    }
    this.#pending.push({ sequence, time: record.time, line, bytes });
    this.#pendingBytes += bytes;
    this.#delay ??= this.#clock.setTimer(WRITE_DELAY_MS, () => void this.#flush());
  }

  async *read(from: number, options: { readonly signal: AbortSignal }): AsyncGenerator<readonly StoredRecord[]> {
    const end = this.#next;
    await this.#prepareRead();
    this.#forget();
    const oldestTime = this.#oldestTime();
    for (const { path } of this.#segments.filter(({ last }) => last >= from)) {
      for await (const batch of readSegment(path, options)) {
        const wanted = batch.filter(
          ({ sequence, record }) => sequence >= from && sequence < end && record.time >= oldestTime,
        );
        if (wanted.length > 0) yield wanted;
      }
      if (options.signal.aborted) return;
    }
  }

  async sequenceAt(unixMs: number, options: { readonly signal: AbortSignal }): Promise<number> {
    await this.#prepareRead();
    const end = this.#next;
    const start = this.#segments.find(({ lastTime }) => lastTime >= unixMs)?.first ?? end;
    for await (const batch of this.read(start, options)) {
      const found = batch.find(({ record }) => record.time >= unixMs);
      if (found !== undefined) return found.sequence;
    }
    return end;
  }

  async tail(
    count: number,
    { from, to, accepts }: TailQuery,
    options: { readonly signal: AbortSignal },
  ): Promise<number> {
    if (count <= 0) return to + 1;
    const slicer = new TimeSlicer(this.#clock, SLICE_MS);
    await this.#prepareRead();
    this.#forget();
    const oldestTime = this.#oldestTime();
    let missing = count;
    let start = to + 1;
    for (const { path } of this.#segments.filter(({ last }) => last >= from).toReversed()) {
      const accepted: number[] = [];
      for await (const batch of readSegment(path, options)) {
        for (const stored of batch) {
          const { sequence, record } = stored;
          if (sequence < from || sequence > to || record.time < oldestTime) continue;
          if (accepts(stored)) accepted.push(sequence);
          if (slicer.isOver) await slicer.next();
        }
      }
      if (options.signal.aborted) return start;
      start = accepted.at(-missing) ?? accepted[0] ?? start;
      missing -= accepted.length;
      if (missing <= 0) break;
    }
    return start;
  }

  unkept({ from, to }: SequenceRange): readonly SequenceRange[] {
    const kept: SequenceRange[] = [];
    let at = from;
    for (const unused of this.#unused) {
      if (unused.to < at || unused.from > to) continue;
      if (unused.from > at) kept.push({ from: at, to: unused.from - 1 });
      at = unused.to + 1;
    }
    if (at <= to) kept.push({ from: at, to });
    return kept;
  }

  /** Resolves after writing all records and the marker of a graceful stop. Idempotent. */
  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.#flush();
    try {
      if (this.#current !== undefined) await (await this.#openFile(this.#current)).appendFile(endLine(this.#next));
    } catch {
      this.#countLoss();
    }
    await this.#finishFile();
  }

  #takeOver(): void {
    const { path } = this.#options;
    for (const name of readdirSync(path).toSorted()) {
      const segment = this.#inspect(join(path, name));
      if (segment === undefined) continue;
      const previous = this.#segments.at(-1);
      const isEmpty = segment.last < segment.first;
      // An empty segment is needed only if its absence would make a crashed run look as if it had never happened.
      if (isEmpty && previous?.endedAt === undefined) unlinkSync(segment.path);
      else this.#segments.push(segment);
    }
    const unreadable = readdirSync(path).filter((name) => name.endsWith('.ndjson.unreadable'));
    for (const name of unreadable.toSorted().slice(0, -MAX_UNREADABLE)) this.#delete(join(path, name));
  }

  /** Removes an unreadable segment from the ring, but keeps its file. */
  #inspect(path: string): RingSegment | undefined {
    try {
      const segment = inspectSegment(path);
      if (segment === undefined || segment.bytes === 0) return segment;
      if (segment.last >= segment.first || segment.endedAt !== undefined) return segment;
      renameSync(path, `${path}.unreadable`);
    } catch {
      // The file stays in place.
    }
    this.#countLoss();
    return undefined;
  }

  #createSegment(first: number): RingSegment {
    const now = this.#clock.now();
    const path = join(this.#options.path, segmentName(first));
    const segment = { path, first, last: first - 1, begunAt: now, lastTime: now, bytes: 0 };
    this.#segments.push(segment);
    return segment;
  }

  /** @throws MOUNT_NOT_ANSWERING */
  async #prepareRead(): Promise<void> {
    await requireMounts(this.#options.path);
    await this.#flush();
  }

  /** Resolves when the pending records are on disk or lost. */
  async #flush(): Promise<void> {
    this.#delay?.cancel();
    this.#delay = undefined;
    while (this.#writing !== undefined) await this.#writing;
    if (this.#pending.length === 0) return;
    this.#writing = this.#writePending().finally(() => (this.#writing = undefined));
    await this.#writing;
  }

  async #writePending(): Promise<void> {
    while (this.#pending.length > 0) {
      const batch = this.#takeBatch();
      try {
        await this.#append(batch);
        this.#onStatus?.(true);
      } catch {
        this.#onStatus?.(false);
        // This error cannot be logged. A line may be incomplete, so the file is not written to again.
        for (const _ of batch) this.#countLoss();
        await this.#finishFile();
        await this.#dropEmptySegment();
      }
    }
    this.#forget();
  }

  /** Each failed write leaves one, and they would displace the stored records. The first of a run marks its start. */
  async #dropEmptySegment(): Promise<void> {
    const segment = this.#segments.at(-1);
    if (segment === undefined || segment.bytes > 0 || segment.first <= this.firstSequence) return;
    this.#segments.pop();
    await unlink(segment.path).catch(() => undefined);
  }

  /** The pending records that fit into one file. */
  #takeBatch(): readonly Pending[] {
    let bytes = 0;
    let count = 0;
    for (const pending of this.#pending) {
      if (count > 0 && bytes + pending.bytes > this.#segmentBytes) break;
      bytes += pending.bytes;
      count += 1;
    }
    const batch = this.#pending.splice(0, count);
    this.#pendingBytes -= bytes;
    return batch;
  }

  async #append(batch: readonly Pending[]): Promise<void> {
    const [first] = batch;
    const last = batch.at(-1);
    if (first === undefined || last === undefined) return;
    const bytes = batch.reduce((sum, pending) => sum + pending.bytes, 0);
    if (this.#current !== undefined && this.#isFull(this.#current, bytes)) await this.#finishFile();
    const segment = (this.#current ??= this.#createSegment(first.sequence));
    await (await this.#openFile(segment)).appendFile(batch.map(({ line }) => line).join(''));
    segment.last = last.sequence;
    // A record from an adapter has its own time, which must not make the segment expire early.
    segment.lastTime = Math.max(segment.lastTime, last.time);
    segment.bytes += bytes;
  }

  #isFull({ bytes, begunAt }: RingSegment, more: number): boolean {
    const { maxAgeMs } = this.#options;
    if (bytes === 0) return false;
    if (bytes + more > this.#segmentBytes) return true;
    return maxAgeMs > 0 && this.#clock.now() - begunAt > maxAgeMs / SEGMENTS;
  }

  async #openFile({ path }: RingSegment): Promise<FileHandle> {
    return (this.#file ??= await open(path, 'a', FILE_MODE));
  }

  async #finishFile(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    this.#current = undefined;
    await file?.close().catch(() => undefined);
  }

  #oldestTime(): number {
    const { maxAgeMs } = this.#options;
    return maxAgeMs > 0 ? this.#watch.cautiousNow() - maxAgeMs : -Infinity;
  }

  /** Deletes whole files, oldest first, but never the current one. */
  #forget(): void {
    const oldestTime = this.#oldestTime();
    let bytes = this.#segments.reduce((sum, segment) => sum + segment.bytes, 0);
    for (let oldest = this.#segments[0]; oldest !== undefined && oldest !== this.#current; ) {
      const isWithin = bytes <= this.#options.maxBytes && this.#segments.length <= MAX_SEGMENTS;
      if (isWithin && oldest.lastTime >= oldestTime) return;
      this.#segments.shift();
      bytes -= oldest.bytes;
      this.#delete(oldest.path);
      [oldest] = this.#segments;
    }
  }

  #delete(path: string): void {
    try {
      unlinkSync(path);
    } catch {
      // The file was already deleted or cannot be; in both cases it no longer belongs to the ring.
      this.#countLoss();
    }
  }

  #countLoss(): void {
    this.#metrics.incrCounter(LOG_METRICS.sinkError, 1, { sink: 'ring' });
  }
}
