import { Transform, type TransformCallback } from 'node:stream';
import { constants, crc32, deflateRawSync } from 'node:zlib';
import { GZIP_HEADER, LEVEL, type ContentEncoding } from './content-encoding.js';

/** RFC 1951: an empty block that is marked as the last one. */
const LAST_BLOCK = Buffer.from([3, 0]);

/** The deflate blocks of chunks, for as long as these are in use. */
const blocks = new WeakMap<Uint8Array, Uint8Array>();

/**
 * Compresses a stream whose chunks other streams send as well. Each chunk is compressed once and by itself, so its
 * blocks fit into any stream. Only the checksum is computed for each stream.
 */
export class SharedCompressor extends Transform {
  readonly #isGzip: boolean;
  #checksum = 0;
  #length = 0;

  constructor(encoding: ContentEncoding) {
    super();
    this.#isGzip = encoding === 'gzip';
    if (this.#isGzip) this.push(GZIP_HEADER);
  }

  override _transform(chunk: Buffer, _encoding: string, done: TransformCallback): void {
    // For an empty buffer, zlib may reset the checksum.
    if (this.#isGzip && chunk.length > 0) this.#checksum = crc32(chunk, this.#checksum);
    this.#length += chunk.length;
    const compressed =
      blocks.get(chunk) ?? deflateRawSync(chunk, { level: LEVEL, finishFlush: constants.Z_SYNC_FLUSH });
    blocks.set(chunk, compressed);
    done(null, compressed);
  }

  override _flush(done: TransformCallback): void {
    const trailer = Buffer.alloc(8);
    trailer.writeUInt32LE(this.#checksum, 0);
    trailer.writeUInt32LE(this.#length % 2 ** 32, 4);
    done(null, this.#isGzip ? Buffer.concat([LAST_BLOCK, trailer]) : LAST_BLOCK);
  }
}
