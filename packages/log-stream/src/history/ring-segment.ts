import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { basename } from 'node:path';
import { decodeStoredRecord, type StoredRecord } from './stored-record.js';

const CHUNK_BYTES = 64 * 1024;
/** Maximum length of a line. */
export const MAX_LINE_BYTES = 1024 * 1024;
const LINE_FEED = 0x0a;

/** One segment file of the ring, with cached metadata. */
export interface RingSegment {
  readonly path: string;
  /** Lower bound for the sequence numbers of its records. */
  readonly first: number;
  /** Sequence number of its last record; `first` - 1 while it is empty. */
  last: number;
  /** Creation time in Unix milliseconds. */
  readonly begunAt: number;
  /** Time of its last record in Unix milliseconds. */
  lastTime: number;
  bytes: number;
  /** Set if the agent stopped gracefully with this file: the next sequence number it would have used. */
  readonly endedAt?: number;
}

const END = /^\["end",(\d{1,16})\]$/;

/** The last line of a run that stopped gracefully. */
export const endLine = (next: number): string => `["end",${next}]\n`;

const NAME = /^log-(\d{16})\.ndjson$/;

export const segmentName = (first: number): string => `log-${`${first}`.padStart(16, '0')}.ndjson`;

/**
 * Determines the content of a file from an earlier run by its name and last lines; `undefined` for a file that does not
 * belong to the ring.
 */
export function inspectSegment(path: string): RingSegment | undefined {
  const name = NAME.exec(basename(path))?.[1];
  if (name === undefined) return undefined;
  const first = Number(name);
  const fd = openSync(path, 'r');
  try {
    const { size: bytes, mtimeMs } = fstatSync(fd);
    let last: StoredRecord | undefined;
    let endedAt: number | undefined;
    // A crash may have truncated the last line, and a full disk any number of lines.
    for (const line of linesBackwards(fd, bytes)) {
      const end = END.exec(line)?.[1];
      if (end !== undefined) endedAt = Number(end);
      last = decodeStoredRecord(line);
      if (last !== undefined) break;
    }
    const lastTime = last?.record.time ?? mtimeMs;
    const segment = { path, bytes, first, last: last?.sequence ?? first - 1, lastTime, begunAt: lastTime };
    return endedAt === undefined ? segment : { ...segment, endedAt };
  } finally {
    closeSync(fd);
  }
}

/** The complete lines of a file, last first. Skips oversized ones, such as the zeros that a power cut may leave. */
function* linesBackwards(fd: number, size: number): Generator<string> {
  /** Offset of the line feed that ends the current line. */
  let lineEnd: number | undefined;
  function* lineFrom(start: number): Generator<string> {
    if (lineEnd !== undefined && lineEnd - start <= MAX_LINE_BYTES) yield readAt(fd, start, lineEnd - start).toString();
    lineEnd = start - 1;
  }
  for (let end = size; end > 0; end -= CHUNK_BYTES) {
    const start = Math.max(0, end - CHUNK_BYTES);
    const chunk = readAt(fd, start, end - start);
    for (let at = chunk.lastIndexOf(LINE_FEED); at >= 0; at = chunk.subarray(0, at).lastIndexOf(LINE_FEED)) {
      yield* lineFrom(start + at + 1);
    }
  }
  yield* lineFrom(0);
}

function readAt(fd: number, position: number, length: number): Buffer {
  const buffer = Buffer.alloc(length);
  let read = 0;
  while (read < length) {
    const count = readSync(fd, buffer, read, length - read, position + read);
    if (count === 0) break;
    read += count;
  }
  return buffer.subarray(0, read);
}

/**
 * Reads the records of a file in order, in batches of about 64 KiB. A missing file has no records; invalid lines are
 * skipped.
 */
export async function* readSegment(
  path: string,
  { signal }: { readonly signal: AbortSignal },
): AsyncGenerator<readonly StoredRecord[]> {
  const file = await open(path).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  });
  if (file === undefined) return;
  try {
    let rest = Buffer.alloc(0);
    const chunk = Buffer.alloc(CHUNK_BYTES);
    while (!signal.aborted) {
      const { bytesRead } = await file.read(chunk, 0, CHUNK_BYTES, null);
      if (bytesRead === 0) return;
      const bytes = Buffer.concat([rest, chunk.subarray(0, bytesRead)]);
      const end = bytes.lastIndexOf(LINE_FEED) + 1;
      // The ring never writes lines of this length.
      rest = bytes.length - end > 2 * MAX_LINE_BYTES ? Buffer.alloc(0) : bytes.subarray(end);
      const records = bytes
        .subarray(0, end)
        .toString()
        .split('\n')
        .map(decodeStoredRecord)
        .filter((record) => record !== undefined);
      if (records.length > 0) yield records;
    }
  } finally {
    await file.close();
  }
}
