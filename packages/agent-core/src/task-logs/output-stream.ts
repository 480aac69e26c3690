import type { FilePosition, TaskHookContext } from '@steppe/client';
import type { TaskLogLine, TaskLogSource } from '@steppe/extension';
import type { Clock } from '@steppe/runtime';
import type { StoredStream } from './cursor-file.js';
import { comparePositions, positionAt, splitLines, type LogChunk } from './log-chunk.js';
import { LogFiles } from './log-files.js';

/** The progress of one sink. */
interface Cursor {
  /** The first byte that it has not got; `undefined` for the oldest that is left. */
  position: FilePosition | undefined;
  /** How often the log has begun anew, because it was truncated. Positions recur then, but ids must not. */
  resets: number;
  /** The last read, if it reached the end of the log. */
  atEnd?: { readonly number: number; readonly version: string; readonly flushAtMs: number } | undefined;
  /** Whether it has got all of a retained log. */
  isDone?: boolean;
  /** While it is behind: how many bytes it may read before its backlog is measured again. */
  allowance?: number | undefined;
}

export interface StreamRead {
  readonly lines: readonly TaskLogLine[];
  readonly bytes: number;
  /** Bytes before these lines that rotation has deleted, or would have. */
  readonly lostBytes: number;
  /** Whether the log has begun anew before these lines. */
  readonly isReset: boolean;
  readonly hasMore: boolean;
  /** Moves the cursor past the lines. */
  readonly commit: () => void;
}

export const START: FilePosition = { number: 0, size: 0 };
/** How long an unfinished line waits for its end. */
const FLUSH_MS = 5_000;
/** Bounds what a task that keeps restarting adds while a sink is down. */
const MAX_BREAKS = 64;
const MIB = 1_048_576;

/** The stdout or stderr of a task, and how far each sink has got in it. */
export class OutputStream {
  readonly source: TaskLogSource;
  /** `undefined` until the client has restored the allocation, and after it has removed it. */
  task: Pick<TaskHookContext, 'state' | 'task'> | undefined;
  readonly #clock: Clock;
  readonly #cursors: ReadonlyMap<string, Cursor>;
  #files: LogFiles;
  #isRetained = false;
  #fileBytes: number;
  #keptBytes: number | undefined;
  #breaks: readonly FilePosition[];

  /** @param stored - has a cursor for each sink */
  constructor(source: TaskLogSource, root: string, stored: StoredStream, clock: Clock) {
    this.source = source;
    this.#clock = clock;
    this.#files = new LogFiles(root, source);
    this.#fileBytes = stored.fileBytes;
    this.#keptBytes = stored.keptBytes;
    this.#breaks = stored.breaks;
    this.#cursors = new Map(stored.cursors.map(({ sink, position, resets }) => [sink, { position, resets }]));
  }

  get stored(): StoredStream {
    const { task, stream } = this.source;
    const cursors = Array.from(this.#cursors, ([sink, { position, resets }]) => ({ sink, position, resets }));
    return {
      task,
      stream,
      fileBytes: this.#rotatesAt(),
      keptBytes: this.#keeps(),
      breaks: this.#openBreaks(),
      cursors,
    };
  }

  /** Whether all sinks have got all of a retained log. */
  get isDone(): boolean {
    return [...this.#cursors.values()].every(({ isDone }) => isDone === true);
  }

  /** The size of the files that a sink still needs. */
  neededBytes(): number {
    const ends = this.#files.list();
    if (![...this.#cursors.keys()].some((sink) => this.unreadBytes(sink, ends) > 0)) return 0;
    const first = this.#slowest().number;
    return ends.reduce((sum, { number, size }) => sum + (number >= first ? size : 0), 0);
  }

  /** The bytes that a sink has not got, including those that rotation has deleted. */
  unreadBytes(sink: string, ends: readonly FilePosition[] = this.#files.list()): number {
    const { position } = this.#cursor(sink);
    const from = position ?? START;
    const left = ends.filter(({ number }) => number >= from.number);
    const unread = left.map(({ number, size }) => (number === from.number ? Math.max(0, size - from.size) : size));
    return unread.reduce((sum, bytes) => sum + bytes, this.#lostBytes(position, left[0]));
  }

  /** Ends the last line of a run, so that the next run does not continue it. */
  endRun(): void {
    const end = this.#files.list().at(-1);
    if (end === undefined) return;
    const earlier = this.#openBreaks().filter((position) => comparePositions(position, end) < 0);
    this.#breaks = [...earlier, end].slice(-MAX_BREAKS);
  }

  /** Moves the files that a sink still needs below another root. May be repeated. */
  retainIn(root: string): void {
    this.#rotatesAt();
    this.#keeps();
    this.task = undefined;
    this.#files.moveTo(root, this.#slowest().number);
    this.#files = new LogFiles(root, this.source);
    this.#isRetained = true;
  }

  /** Whether a read may find something. */
  isDue(sink: string): boolean {
    const { atEnd } = this.#cursor(sink);
    return atEnd === undefined || this.#clock.monotonic() >= atEnd.flushAtMs || atEnd.version !== this.#version(atEnd);
  }

  /** Reads the next lines for a sink, which must commit them before it reads again. */
  async read(sink: string, maxLines: number): Promise<StreamRead> {
    const cursor = this.#cursor(sink);
    const { atEnd } = cursor;
    const { position, allowance, skipped } = this.#skipExcess(sink);
    const [hasEnded, isRetained] = [this.#hasEnded(), this.#isRetained];
    // Taken first, so that a write during the read is noticed.
    const version = this.#version(atEnd ?? position ?? START);
    const chunk = await this.#files.read(position ?? START, this.#clock);
    const isStale = atEnd?.version === version && this.#clock.monotonic() >= atEnd.flushAtMs;
    const rest = restOf(chunk, { hasEnded, isStale });
    const { lines, length } = splitLines(chunk, { maxLines, breaks: this.#breaks, rest });
    const hasMore = chunk.next !== 'nothing' || lines.length === maxLines;
    const at = (index: number): FilePosition | undefined =>
      chunk.data.length === 0 ? position : positionAt(chunk, index);
    const flushAtMs = length < chunk.data.length ? this.#clock.monotonic() + FLUSH_MS : Number.POSITIVE_INFINITY;
    const [next, end] = [at(length), at(chunk.data.length) ?? START];
    const { namespace, jobId, group, allocId, task, stream } = this.source;
    const begin = chunk.files[0]?.position;
    const isReset = begin !== undefined && position !== undefined && comparePositions(begin, position) < 0;
    const resets = cursor.resets + (isReset ? 1 : 0);
    const readAtMs = Math.floor(this.#clock.now());
    return {
      lines: lines.map(({ text, isPartial, position: { number, size } }) => {
        const id = `${allocId}/${task}.${stream}.${number}:${size}${resets === 0 ? '' : `~${resets}`}`;
        return { namespace, jobId, group, allocId, task, stream, id, text, isPartial, readAtMs };
      }),
      bytes: length,
      lostBytes: skipped + this.#lostBytes(position, begin),
      isReset,
      hasMore,
      commit: () => {
        cursor.position = next;
        cursor.resets = resets;
        cursor.allowance = hasMore ? allowance - length : undefined;
        cursor.atEnd = hasMore ? undefined : { number: end.number, version, flushAtMs };
        cursor.isDone = isRetained && !hasMore;
      },
    };
  }

  /**
   * Where a sink continues. A task can make its log any size without writing, with sparse files or hard links. The sink
   * then gets only the end that rotation would have kept.
   */
  #skipExcess(sink: string): Pick<Cursor, 'position'> & { readonly allowance: number; readonly skipped: number } {
    const { position, allowance } = this.#cursor(sink);
    const kept = this.#keeps();
    if (position === undefined || kept === undefined || allowance === undefined || allowance > 0)
      return { position, allowance: allowance ?? 0, skipped: 0 };
    const ends = this.#files.list(position.number);
    const unread = this.unreadBytes(sink, ends);
    const backlog = unread - this.#lostBytes(position, ends[0]);
    // The writer exceeds the limit by one file if it cannot rotate.
    if (backlog <= kept + this.#rotatesAt()) return { position, allowance: backlog, skipped: 0 };
    // Some file systems allow sizes at which a position can be neither read nor stored.
    if (!Number.isSafeInteger(2 * backlog)) throw new Error(`the log claims to have ${backlog} bytes`);
    return { position: positionBeforeEnd(ends, kept), allowance: kept, skipped: unread - kept };
  }

  /** Never shrinks, because a running task keeps the limit with which it was started. */
  #keeps(): number | undefined {
    const files = this.task?.task().logConfig?.maxFiles;
    if (files !== undefined)
      this.#keptBytes = Math.min(Math.max(this.#keptBytes ?? 0, files * this.#rotatesAt()), Number.MAX_SAFE_INTEGER);
    return this.#keptBytes;
  }

  /** The bytes between a cursor and the first file that is left. Files are rotated at exactly their limit. */
  #lostBytes(from: FilePosition | undefined, first: FilePosition | undefined): number {
    if (from === undefined || first === undefined || first.number <= from.number) return 0;
    const fileBytes = this.#rotatesAt();
    const rest = this.#files.has(from.number) ? 0 : Math.max(0, fileBytes - from.size);
    return rest + (first.number - from.number - 1) * fileBytes;
  }

  #rotatesAt(): number {
    const megabytes = this.task?.task().logConfig?.maxFileSizeMb;
    if (megabytes !== undefined) this.#fileBytes = megabytes * MIB;
    return this.#fileBytes;
  }

  #hasEnded(): boolean {
    return this.#isRetained || this.task?.state().state === 'dead';
  }

  #version({ number }: { readonly number: number }): string {
    return `${this.#isRetained},${this.#hasEnded()},${this.#files.version(number)}`;
  }

  #slowest(): FilePosition {
    return (
      Array.from(this.#cursors.values(), ({ position }) => position ?? START).toSorted(comparePositions)[0] ?? START
    );
  }

  #openBreaks(): FilePosition[] {
    const slowest = this.#slowest();
    return this.#breaks.filter((position) => comparePositions(position, slowest) > 0);
  }

  #cursor(sink: string): Cursor {
    return this.#cursors.get(sink) as Cursor;
  }
}

function positionBeforeEnd(ends: readonly FilePosition[], bytes: number): FilePosition {
  let left = bytes;
  for (const { number, size } of ends.toReversed()) {
    if (size >= left) return { number, size: size - left };
    left -= size;
  }
  return START;
}

function restOf(
  { next }: LogChunk,
  { hasEnded, isStale }: { readonly hasEnded: boolean; readonly isStale: boolean },
): 'leave' | 'flush' | 'partial' | 'whole' {
  if (next !== 'nothing') return next === 'gap' ? 'partial' : 'leave';
  if (hasEnded) return 'whole';
  return isStale ? 'flush' : 'leave';
}
