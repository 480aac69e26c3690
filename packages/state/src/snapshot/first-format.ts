import { createHash } from 'node:crypto';
import { parseRecord, SnapshotContent, type BatchSink } from './snapshot-content.js';
import { snapshotInvalid } from './snapshot-invalid.js';

const VERSION = 1;

/** Maximum length of a line in bytes, above any row that an engine accepts. */
const MAX_LINE_BYTES = 300 * 1_024 * 1_024;
const NEWLINE = 10;

/**
 * Reads a snapshot in the first format, which Steppe no longer writes: lines of JSON without compression. The last one
 * contains the checksum of all others.
 * @throws STATE_SNAPSHOT_INVALID
 */
export async function readFirstFormat(input: AsyncIterable<Uint8Array>, sink?: BatchSink) {
  const hash = createHash('sha256');
  let bytes = 0;
  let content: SnapshotContent | undefined;
  let sha256: string | undefined;
  for await (const line of readLines(input, snapshotInvalid)) {
    if (sha256 !== undefined) throw snapshotInvalid('there is data after the checksum');
    const size = line.length + 1;
    bytes += size;
    const record = parseRecord(line);
    if (content === undefined) content = new SnapshotContent(record, VERSION, sink);
    else if (Array.isArray(record)) await content.add(record, size);
    else {
      sha256 = hash.copy().digest('hex');
      if ((record as { sha256?: unknown }).sha256 !== sha256) throw snapshotInvalid('the checksum does not match');
    }
    hash.update(line).update('\n');
  }
  if (content === undefined || sha256 === undefined) throw snapshotInvalid('it is truncated');
  return { image: content.finish(), summary: content.summary({ id: sha256, bytes, sha256 }) };
}

/**
 * Splits a stream into lines without their line breaks.
 * @param fail - creates the error for a line that is too long or not terminated
 */
async function* readLines(input: AsyncIterable<Uint8Array>, fail: (reason: string) => Error): AsyncGenerator<Buffer> {
  let parts: Buffer[] = [];
  let length = 0;
  for await (const chunk of input) {
    let rest = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
    for (let end = rest.indexOf(NEWLINE); end >= 0; end = rest.indexOf(NEWLINE)) {
      yield Buffer.concat([...parts, rest.subarray(0, end)]);
      parts = [];
      length = 0;
      rest = rest.subarray(end + 1);
    }
    parts.push(rest);
    length += rest.length;
    if (length > MAX_LINE_BYTES) throw fail('a line is too long');
  }
  if (length > 0) throw fail('it is truncated');
}
