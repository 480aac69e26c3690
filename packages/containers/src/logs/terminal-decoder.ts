import { parseRfc3339 } from '@steppe/values';
import type { LogEntry } from './log-decoder.js';

const TIMESTAMP = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d:\d\d)(?= )/;
const NANOSECONDS = /\.\d{9}/;
/** The length of the longest timestamp, with the space after it. */
const MAX_PREFIX_BYTES = 36;
/** Far above the size at which engines split a line. */
const MAX_ENTRY_BYTES = 1_048_576;
const NEWLINE = 0x0a;

/** The timestamp at an offset, if a space follows it; otherwise empty. */
export function timestampAt(bytes: Buffer, offset: number): string {
  return TIMESTAMP.exec(bytes.toString('latin1', offset, offset + MAX_PREFIX_BYTES))?.[0] ?? '';
}

/**
 * Splits the log of a container with a terminal into entries. Docker sends it without frames, with a timestamp before
 * each line, and before each further part of a line of more than 16 KiB. Timestamps that the program prints must stay,
 * so one inside of a line counts only if
 *
 * - it repeats that of the line to the nanosecond, as the parts of a long line do, or
 * - it begins a chunk of the response and is not older, as after a restart of the engine in the middle of a line.
 */
export class TerminalDecoder {
  /** The beginning of an entry. */
  #rest: Buffer = Buffer.alloc(0);

  /** @param chunk - as the HTTP parser delivers it; it may end anywhere */
  add(chunk: Buffer): readonly LogEntry[] {
    const entries = this.#beginsEntry(chunk) ? [...this.end()] : [];
    let rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    for (let length = entryLength(rest); length > 0; length = entryLength(rest)) {
      entries.push(entryOf(rest.subarray(0, length)));
      rest = rest.subarray(length);
    }
    this.#rest = rest;
    return entries;
  }

  /** Returns the last entry of a complete response, if it does not end its line. */
  end(): readonly LogEntry[] {
    const rest = this.#rest;
    this.#rest = Buffer.alloc(0);
    return rest.length === 0 ? [] : [entryOf(rest)];
  }

  #beginsEntry(chunk: Buffer): boolean {
    const time = timestampAt(this.#rest, 0);
    const next = time === '' || this.#rest.length === time.length + 1 ? '' : timestampAt(chunk, 0);
    if (next === '' || next.length !== time.length) return false;
    try {
      return parseRfc3339(next) >= parseRfc3339(time);
    } catch {
      // The program printed something that only looks like a time.
      return false;
    }
  }
}

/** Length of the first entry; 0 if its end is still to come. */
function entryLength(bytes: Buffer): number {
  const lineLength = bytes.indexOf(NEWLINE) + 1;
  const line = lineLength === 0 ? bytes : bytes.subarray(0, lineLength);
  const time = timestampAt(line, 0);
  const nextPart = NANOSECONDS.test(time) ? line.indexOf(`${time} `, time.length, 'latin1') : -1;
  if (nextPart !== -1) return nextPart;
  return lineLength === 0 && bytes.length > MAX_ENTRY_BYTES ? bytes.length : lineLength;
}

function entryOf(bytes: Buffer): LogEntry {
  const time = timestampAt(bytes, 0);
  return { stream: 'stdout', time, data: time === '' ? bytes : bytes.subarray(time.length + 1) };
}
