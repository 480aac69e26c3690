import { createHash } from 'node:crypto';
import type { StateImage } from '../change/commit.js';
import { isArchive, META_FILE, readArchive, STATE_FILE, SUMS_FILE } from './archive.js';
import { readFirstFormat } from './first-format.js';
import { readFrames } from './record-frames.js';
import { parseRecord, SnapshotContent, type BatchSink } from './snapshot-content.js';
import { snapshotInvalid } from './snapshot-invalid.js';
import { VERSION } from './snapshot-writer.js';
import type { SnapshotSummary } from './snapshot-summary.js';

interface ReadSnapshot {
  readonly image: StateImage;
  readonly summary: SnapshotSummary;
}

/**
 * Reads a snapshot of any version and verifies it.
 * @param sink - receives the rows in batches; the returned image then has only the last batch
 * @throws STATE_SNAPSHOT_INVALID
 */
export async function readSnapshot(input: AsyncIterable<Uint8Array>, sink?: BatchSink): Promise<ReadSnapshot> {
  const chunks = input[Symbol.asyncIterator]();
  let start: Uint8Array = Buffer.alloc(0);
  while (start.length < 2) {
    const { value, done } = await chunks.next();
    if (done === true) throw snapshotInvalid('it is truncated');
    start = Buffer.concat([start, value]);
  }
  async function* all(): AsyncGenerator<Uint8Array> {
    yield start;
    yield* { [Symbol.asyncIterator]: () => chunks };
  }
  try {
    return await (isArchive(start) ? readFiles(all(), sink) : readFirstFormat(all(), sink));
  } finally {
    // Not awaited, because the unread rest of the input may never end.
    chunks.return?.().catch(() => undefined);
  }
}

async function readFiles(input: AsyncIterable<Uint8Array>, sink?: BatchSink): Promise<ReadSnapshot> {
  const found = new Map<string, string>();
  let id = '';
  let sums = '';
  let bytes = 0;
  let content: SnapshotContent | undefined;
  await readArchive(input, async (name, file) => {
    const hash = createHash('sha256');
    let size = 0;
    async function* seen(): AsyncGenerator<Uint8Array> {
      for await (const chunk of file) {
        hash.update(chunk);
        size += chunk.length;
        yield chunk;
      }
    }
    if (name === STATE_FILE) content = await readRecords(seen(), sink);
    else if (name === META_FILE) id = String((parseRecord(await readAll(seen())) as { ID?: unknown }).ID);
    else if (name === SUMS_FILE) sums = (await readAll(seen())).toString('utf8');
    else throw snapshotInvalid(`it contains an unknown file, ${JSON.stringify(name)}`);
    if (name === STATE_FILE) bytes = size;
    found.set(name, hash.digest('hex'));
  });
  if (content === undefined) throw snapshotInvalid('the state is missing');
  for (const name of [META_FILE, STATE_FILE]) {
    if (!sums.split('\n').includes(`${found.get(name)}  ${name}`)) throw snapshotInvalid('the checksum does not match');
  }
  return { image: content.finish(), summary: content.summary({ id, bytes, sha256: found.get(STATE_FILE) ?? '' }) };
}

async function readRecords(file: AsyncIterable<Uint8Array>, sink?: BatchSink): Promise<SnapshotContent | undefined> {
  let content: SnapshotContent | undefined;
  for await (const { text, bytes } of readFrames(file)) {
    const record = parseRecord(text);
    if (content === undefined) content = new SnapshotContent(record, VERSION, sink);
    else await content.add(record, bytes);
  }
  return content;
}

/** Maximum size of the metadata and checksum files, in bytes. */
const MAX_SMALL_FILE = 1_024 * 1_024;

async function readAll(file: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of file) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > MAX_SMALL_FILE) throw snapshotInvalid('its metadata is too large');
  }
  return Buffer.concat(chunks);
}
