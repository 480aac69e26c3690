// An archive is a gzipped tar file. The comment in its gzip header, which other programs ignore, names the volume that it is from.
import { pipeline } from 'node:stream';
import { createGzip } from 'node:zlib';
import { appError } from '../errors.js';

export type Chunks = AsyncIterable<Uint8Array>;

const MAGIC = 0x1f_8b;
const HEADER_BYTES = 10;
const FLAGS_OFFSET = 3;
const HAS_COMMENT = 0x10;
const MAX_HEADER_BYTES = 512;
const PREFIX = 'steppe volume ';

/** If `tar` throws, the result lacks its end, so that nothing takes it for complete. */
export async function* compressWithLabel(tar: Chunks, label: string): Chunks {
  // An error destroys the last stream, and so reaches the loop.
  const gzip: AsyncIterable<Buffer> = pipeline(tar, createGzip({ level: 2, chunkSize: 1 << 18 }), () => undefined);
  let isFirst = true;
  for await (const chunk of gzip) {
    if (isFirst) {
      chunk[FLAGS_OFFSET] = HAS_COMMENT;
      yield Buffer.concat([chunk.subarray(0, HEADER_BYTES), Buffer.from(`${PREFIX}${label}\0`)]);
    }
    yield chunk.subarray(isFirst ? HEADER_BYTES : 0);
    isFirst = false;
  }
}

/** @returns the label, if there is one, and the whole archive @throws APP_REFUSED */
export async function readLabel(
  archive: Chunks,
): Promise<{ readonly label: string | undefined; readonly chunks: Chunks }> {
  const rest = archive[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < MAX_HEADER_BYTES) {
    const next = await rest.next();
    if (next.done === true) break;
    head = Buffer.concat([head, next.value]);
  }
  if (head.length < HEADER_BYTES || head.readUint16BE() !== MAGIC)
    throw appError('APP_REFUSED', 'The archive is not a gzipped tar file.');
  const [comment = ''] = head.toString('latin1', HEADER_BYTES, MAX_HEADER_BYTES).split('\0');
  const hasLabel = head[FLAGS_OFFSET] === HAS_COMMENT && comment.startsWith(PREFIX);
  async function* whole(): Chunks {
    yield head;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  return { label: hasLabel ? comment.slice(PREFIX.length) : undefined, chunks: whole() };
}
