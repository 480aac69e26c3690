import type { FileFrame, FilePosition } from '@steppe/client';

/** Consecutive bytes of a log, which may come from several files. */
export interface LogChunk {
  readonly data: Buffer;
  /** Where in `data` each file begins, and the position of that byte. Empty without data. */
  readonly files: readonly { readonly index: number; readonly position: FilePosition }[];
  /** The log after this chunk: more bytes, bytes after a gap, or nothing so far. */
  readonly next: 'more' | 'gap' | 'nothing';
}

interface ChunkLine {
  readonly text: string;
  readonly isPartial: boolean;
  readonly position: FilePosition;
}

interface SplitOptions {
  readonly maxLines: number;
  /** Positions at which a line ends without a line feed. */
  readonly breaks: readonly FilePosition[];
  /**
   * Handling of an unfinished last line: leave it for the next read, or return it as partial or as whole. `flush`
   * returns it as partial, but leaves an unfinished character.
   */
  readonly rest: 'leave' | 'flush' | 'partial' | 'whole';
}

const MAX_LINE_BYTES = 64 * 1_024;
/** More than a line, so that every read makes progress. */
export const CHUNK_BYTES = 256 * 1_024;
/** Rotated files are larger than a chunk, but a task can create tiny ones, each of which takes a whole frame of memory. */
const MAX_FILES = 16;
const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;

export const comparePositions = (a: FilePosition, b: FilePosition): number => a.number - b.number || a.size - b.size;

/** Collects frames until the chunk is full, or the log is interrupted by a missing or truncated file. */
export async function readChunk(frames: AsyncIterable<FileFrame>): Promise<LogChunk> {
  const parts: Buffer[] = [];
  const files: LogChunk['files'][number][] = [];
  let length = 0;
  const chunk = (next: LogChunk['next']): LogChunk => ({ data: Buffer.concat(parts, length), files, next });
  for await (const { file, offset, data, fileEvent } of frames) {
    const number = Number(file.slice(file.lastIndexOf('.') + 1));
    const previous = files.at(-1)?.position.number;
    if (previous !== undefined && (fileEvent !== '' || number > previous + 1)) return chunk('gap');
    if (fileEvent !== '') continue;
    if (number !== previous) files.push({ index: length, position: { number, size: offset } });
    parts.push(data);
    length += data.length;
    if (length >= CHUNK_BYTES) return chunk('more');
    if (files.length >= MAX_FILES) return chunk('gap');
  }
  return chunk('nothing');
}

/** The position of a byte of the chunk, or of its end. The chunk must have data. */
export function positionAt({ files }: LogChunk, at: number): FilePosition {
  const { index, position } = files.findLast((file) => file.index <= at) as LogChunk['files'][number];
  return { number: position.number, size: position.size + at - index };
}

/** @returns the lines at the start of a chunk, and the number of bytes that they take */
export function splitLines(
  chunk: LogChunk,
  { maxLines, breaks, rest }: SplitOptions,
): { readonly lines: readonly ChunkLine[]; readonly length: number } {
  const { data } = chunk;
  const stops = breaks.map((position) => indexOf(chunk, position));
  const lines: ChunkLine[] = [];
  let from = 0;
  const take = (textEnd: number, end: number, isPartial: boolean): void => {
    lines.push({ text: data.toString('utf8', from, textEnd), isPartial, position: positionAt(chunk, from) });
    from = end;
  };
  while (from < data.length && lines.length < maxLines) {
    const stop = stops.find((index) => index > from) ?? Number.POSITIVE_INFINITY;
    const feed = data.indexOf(LINE_FEED, from);
    const end = Math.min(feed < 0 ? data.length : feed, stop);
    if (end - from > MAX_LINE_BYTES) {
      const cut = characterStart(data, from + MAX_LINE_BYTES);
      take(cut, cut, true);
    } else if (end === stop) take(end, end, false);
    else if (end === feed) take(end > from && data[end - 1] === CARRIAGE_RETURN ? end - 1 : end, end + 1, false);
    else if (rest === 'leave') break;
    else if (rest === 'flush') {
      const cut = endOfCharacters(data);
      if (cut > from) take(cut, cut, true);
      break;
    } else take(end, end, rest === 'partial');
  }
  return { lines, length: from };
}

/** @returns a negative number if the position is not in the chunk */
function indexOf({ data, files }: LogChunk, { number, size }: FilePosition): number {
  const file = files.find(({ position }) => position.number === number);
  const index = file === undefined ? -1 : file.index + size - file.position.size;
  return index > data.length ? -1 : index;
}

/** The length of the data without a last character that lacks bytes. */
function endOfCharacters(data: Buffer): number {
  const start = characterStart(data, data.length - 1);
  // The leading ones of the first byte count the bytes of the character.
  const length = Math.clz32(~((data[start] ?? 0) << 24));
  return start + length > data.length ? start : data.length;
}

/** Moves an index back to the first byte of its character, which has at most three more. */
function characterStart(data: Buffer, index: number): number {
  const start = [0, 1, 2, 3].find((back) => ((data[index - back] ?? 0) & 0xc0) !== 0x80);
  return index - (start ?? 0);
}
