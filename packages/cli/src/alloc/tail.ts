import type { StreamFrame } from '@steppe/log-stream';
import type { FlagTable, FlagValues } from '@steppe/values';
import { UsageError } from '../shared/command.js';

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
  /** Offset from `origin`, bytes. With `lines`, it is a guess. */
  readonly offset: number;
  /** Number of existing lines to print; `undefined` for all. */
  readonly lines: number | undefined;
}

export const WHOLE_FILE: StartPosition = { origin: 'start', offset: 0, lines: undefined };

const NEWLINE = 0x0a;
const DEFAULT_LINES = 10;
/** The first read takes this much for each line, up to a sample that tells how long the lines are. */
const GUESS = { bytesPerLine: 256, maxBytes: 64 * 1_024 };
/** A later read takes this much more than the lines so far suggest, and grows at least by `least`. */
const GROWTH = { margin: 1.1, least: 1.5 };
/** The lines are held in memory until the last one has arrived. */
const MAX_TAIL_MIB = 64;
const MAX_TAIL_BYTES = MAX_TAIL_MIB * 2 ** 20;

export const TAIL_IS_CUT = `-n reads at most ${MAX_TAIL_MIB} MiB, so earlier lines are missing; use -c for more`;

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
  if (c === 0 || n === 0) return { origin: 'end', offset: 1, lines: 0 };
  if (c !== undefined) return { origin: 'end', offset: c, lines: undefined };
  if (tail !== true && n === undefined) return WHOLE_FILE;
  const lines = n ?? DEFAULT_LINES;
  return { origin: 'end', offset: Math.min(lines * GUESS.bytesPerLine, GUESS.maxBytes), lines };
}

type Part = Pick<StreamFrame, 'data' | 'timeMs'>;

/** The last lines of one read from the end of a file. */
export interface LastLines {
  readonly parts: readonly Part[];
  /** Where to read again, because the read has begun after the first of the lines. */
  readonly earlier: StartPosition | undefined;
  /** Whether lines are missing, and cannot be read. */
  readonly isCut: boolean;
}

/** Collects one read from the end of a file. Text after the last line break counts as a line. */
export class Tail {
  readonly #offset: number;
  readonly #lines: number | undefined;
  readonly #parts: Part[] = [];
  #size = 0;

  /** @param lines - `undefined` for all */
  constructor(offset: number, lines: number | undefined) {
    this.#offset = offset;
    this.#lines = lines;
  }

  /** Whether all bytes that were asked for have arrived. A shorter file never has that many. */
  get isFull(): boolean {
    return this.#size >= this.#offset;
  }

  push(part: Part): void {
    if (part.data.length > 0) this.#parts.push(part);
    this.#size += part.data.length;
  }

  lastLines(): LastLines {
    const [parts, lines] = [this.#parts, this.#lines];
    if (lines === undefined || lines === 0)
      return { parts: lines === 0 ? [] : parts, earlier: undefined, isCut: false };
    let found = 0;
    for (const [number, part] of [...parts.entries()].toReversed()) {
      // A line break at the very end does not start another line.
      let at = part.data.length - (number === parts.length - 1 ? 1 : 0);
      while (at > 0 && (at = part.data.lastIndexOf(NEWLINE, at - 1)) !== -1) {
        found += 1;
        if (found < lines) continue;
        const first = { ...part, data: part.data.subarray(at + 1) };
        return { parts: [first, ...parts.slice(number + 1)], earlier: undefined, isCut: false };
      }
    }
    if (!this.isFull || this.#offset >= MAX_TAIL_BYTES) return { parts, earlier: undefined, isCut: this.isFull };
    const factor = Math.max(GROWTH.least, (GROWTH.margin * lines) / Math.max(found, 0.25));
    const offset = Math.min(Math.ceil(this.#offset * factor), MAX_TAIL_BYTES);
    return { parts: [], earlier: { origin: 'end', offset, lines }, isCut: false };
  }
}
