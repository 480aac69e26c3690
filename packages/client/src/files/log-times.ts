// The timestamps of a task's output. Each log file has a file of times among the task's records, which no task can
// reach. That file lists spans in ascending order. A span is three unsigned 32-bit integers in little-endian order: the
// offset of the first byte, the offset after the last byte, and the Unix second. Other bytes have no known time.
import { open, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import type { FileFrame } from './file-frames.js';

export interface TimeSpan {
  readonly start: number;
  readonly end: number;
  readonly second: number;
}

export const SPAN_BYTES = 12;
export const TIMES_SUFFIX = '.times';
const SPANS_PER_READ = 1_024;

/** @param logFile - the name of a log file, such as `web.stdout.0` */
export const timesPath = (records: string, logFile: string): string => join(records, logFile + TIMES_SUFFIX);

/** @throws RangeError for an offset beyond 4 GiB */
export function encodeSpan({ start, end, second }: TimeSpan): Buffer {
  const bytes = Buffer.allocUnsafe(SPAN_BYTES);
  bytes.writeUInt32LE(start, 0);
  bytes.writeUInt32LE(end, 4);
  bytes.writeUInt32LE(second, 8);
  return bytes;
}

export const decodeSpan = (bytes: Buffer, at = 0): TimeSpan => ({
  start: bytes.readUInt32LE(at),
  end: bytes.readUInt32LE(at + 4),
  second: bytes.readUInt32LE(at + 8),
});

/** Splits a frame where its time changes. @param path - the file with the times of the frame's log file */
export async function* splitByTime(frame: FileFrame, path: string): AsyncGenerator<FileFrame> {
  const { offset, data } = frame;
  if (data.length === 0) return yield frame;
  const end = offset + data.length;
  const part = (from: number, to: number): FileFrame => ({
    ...frame,
    offset: from,
    data: data.subarray(from - offset, to - offset),
  });
  let at = offset;
  // If the times cannot be read, the output is sent without them.
  for (const span of await readSpans(path, offset, end).catch(() => [])) {
    const [from, to] = [Math.max(at, span.start), Math.min(end, span.end)];
    if (from >= to) continue;
    if (at < from) yield part(at, from);
    yield { ...part(from, to), timeMs: span.second * 1_000 };
    at = to;
  }
  if (at < end) yield part(at, end);
}

/** The spans that overlap a range of the log file. */
async function readSpans(path: string, start: number, end: number): Promise<readonly TimeSpan[]> {
  const file = await open(path);
  try {
    const spans: TimeSpan[] = [];
    for (let index = await findFirstSpan(file, start); ; index += SPANS_PER_READ) {
      const some = (await readAt(file, index, SPANS_PER_READ)).filter((span) => span.start < end);
      spans.push(...some);
      if (some.length < SPANS_PER_READ) return spans;
    }
  } finally {
    await file.close();
  }
}

/** The index of the first span that ends after an offset. */
async function findFirstSpan(file: FileHandle, offset: number): Promise<number> {
  let [low, high] = [0, Math.floor((await file.stat()).size / SPAN_BYTES)];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    const [span] = await readAt(file, middle, 1);
    if (span !== undefined && span.end <= offset) low = middle + 1;
    else high = middle;
  }
  return low;
}

async function readAt(file: FileHandle, index: number, count: number): Promise<readonly TimeSpan[]> {
  const buffer = Buffer.allocUnsafe(count * SPAN_BYTES);
  const { bytesRead } = await file.read(buffer, 0, buffer.length, index * SPAN_BYTES);
  return Array.from({ length: Math.floor(bytesRead / SPAN_BYTES) }, (_, at) => decodeSpan(buffer, at * SPAN_BYTES));
}
