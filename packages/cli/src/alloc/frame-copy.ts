import { UnexpectedResponse, type ApiClient, type RequestParameters } from '@steppe/api';
import { FrameReader } from '@steppe/log-stream';
import { SystemClock } from '@steppe/runtime';
import { AbortScope } from '@steppe/runtime/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { buffer } from 'node:stream/consumers';
import type { CliIo } from '../shared/cli-io.js';
import { UsageError } from '../shared/command.js';

const NEWLINE = 0x0a;

/** Flags of commands that print a file which may still grow. */
export const TAIL_FLAGS = {
  f: { kind: 'bool', usage: 'follow the file as it grows' },
  tail: { kind: 'bool', usage: 'start near the end: with the last 10 lines unless -n or -c is given' },
  n: { kind: 'int', usage: 'start with the last N lines' },
  c: { kind: 'int', usage: 'start with the last N bytes' },
} as const satisfies FlagTable;

/** Start position in a file. */
export interface StartPosition {
  readonly origin: 'start' | 'end';
  /** Offset from `origin`, bytes. */
  readonly offset: number;
  /** Number of existing lines to print; `undefined` for all. */
  readonly lines: number | undefined;
}

const DEFAULT_LINES = 10;
/** Bytes to read before the end for each requested line. */
const BYTES_PER_LINE = 1_024;
export const MAX_TAIL_BYTES = 16 * 1_024 * 1_024;
/** The existing content counts as complete when nothing has arrived for this long. */
const QUIET_MS = 250;
/** The same once the task has finished. Long enough for agents to check for new output several times. */
const SILENCE_MS = 1_000;

/** Start position from the flags. @throws UsageError naming an invalid flag */
export function startPosition({ tail, n, c }: FlagValues<typeof TAIL_FLAGS>): StartPosition {
  if (n !== undefined && c !== undefined) throw new UsageError('-n and -c are mutually exclusive');
  for (const [flag, value] of [
    ['-n', n],
    ['-c', c],
  ] as const) {
    if (value !== undefined && value < 0) throw new UsageError(`${flag} must not be negative, got ${value}`);
  }
  // Agents send the whole newest log file for the offset 0.
  if (c !== undefined) return { origin: 'end', offset: c, lines: c === 0 ? 0 : undefined };
  if (tail !== true && n === undefined) return { origin: 'start', offset: 0, lines: undefined };
  const lines = n ?? DEFAULT_LINES;
  return { origin: 'end', offset: Math.min(lines * BYTES_PER_LINE, MAX_TAIL_BYTES), lines };
}

interface Copy {
  readonly path: string;
  readonly query: RequestParameters;
  readonly lines: number | undefined;
  readonly signal: AbortSignal;
  /** Output for the bytes; default standard output. */
  readonly write?: (bytes: Uint8Array) => void;
  /** Aborts when the file no longer grows; copying then ends after the remaining content. Absent: the stream ends by itself. */
  readonly ended?: AbortSignal;
}

/** Writes the content of a stream of frames until it ends or the signal aborts. */
export async function copyFrames(client: ApiClient, copy: Copy, io: CliIo): Promise<void> {
  const { path, query, lines, write = io.writeOut, ended } = copy;
  const scope = new AbortScope({ signals: [copy.signal] });
  const { signal } = scope;
  const tail = lines === undefined ? undefined : new LineTail(lines);
  const reader = new FrameReader();
  let quiet: NodeJS.Timeout | undefined;
  const awaitSilence = (): void => {
    if (ended?.aborted === true) scope.setDeadline({ clock: new SystemClock(), timeoutMs: SILENCE_MS });
  };
  const open = (): void => {
    clearTimeout(quiet);
    if (tail !== undefined && !tail.isOpen) write(tail.open());
  };
  try {
    const { body } = await client.download(path, query, { signal });
    awaitSilence();
    ended?.addEventListener('abort', awaitSilence, { once: true });
    for await (const chunk of body) {
      const frames = reader.push(chunk);
      const hasData = frames.some(({ data }) => data.length > 0);
      if (hasData) scope.clearDeadline();
      for (const { data, fileEvent } of frames) {
        const shown = tail === undefined ? data : tail.push(data);
        if (shown.length > 0) write(shown);
        // A heartbeat, or an event about the file.
        if (data.length === 0) open();
        if (fileEvent !== '') io.writeError(`${fileEvent}\n`);
      }
      clearTimeout(quiet);
      if (tail?.isOpen === false) quiet = setTimeout(open, QUIET_MS);
      // Backpressure: keeps memory bounded when the terminal is slow.
      await io.written();
      if (hasData) awaitSilence();
    }
    reader.end();
    if (query['follow'] === 'true') await throwIfDenied(client, copy);
  } catch (error) {
    // An interrupt aborts requests, so their errors are expected.
    if (!signal.aborted) throw error;
  } finally {
    scope.release();
    ended?.removeEventListener('abort', awaitSilence);
    open();
  }
}

/** A stream ends silently when its token loses the permission; a second request gets the error. */
async function throwIfDenied(client: ApiClient, { path, query, signal }: Copy): Promise<void> {
  try {
    const { body } = await client.download(path, { ...query, follow: 'false', origin: 'end', offset: '1' }, { signal });
    await buffer(body);
  } catch (error) {
    if (error instanceof UnexpectedResponse && error.status === 403) throw error;
  }
}

/** Buffers the last lines of a stream until it is opened, then passes everything through. */
export class LineTail {
  readonly #count: number;
  #held = Buffer.alloc(0);
  #isOpen = false;

  /** @param count - number of lines; text after the last line break counts as a line */
  constructor(count: number) {
    this.#count = count;
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** @returns the bytes to print now */
  push(bytes: Uint8Array): Buffer {
    if (this.#isOpen) return Buffer.from(bytes);
    this.#held = Buffer.concat([this.#held, bytes]);
    this.#held = this.#held.subarray(this.#start());
    return Buffer.alloc(0);
  }

  /** Returns the kept lines, and passes on everything from now on. */
  open(): Buffer {
    this.#isOpen = true;
    const held = this.#held;
    this.#held = Buffer.alloc(0);
    return held;
  }

  /** Offset of the first kept line. */
  #start(): number {
    // A trailing line break does not start another line.
    let at = this.#held.length - 1;
    for (let lines = 0; lines < this.#count; lines += 1) {
      if (at <= 0) return 0;
      at = this.#held.lastIndexOf(NEWLINE, at - 1);
      if (at === -1) return 0;
    }
    return at + 1;
  }
}
