import type { IncomingHttpHeaders } from 'node:http';
import {
  constants,
  crc32,
  createDeflateRaw,
  createGzip,
  deflateRaw,
  deflateRawSync,
  gzip,
  gzipSync,
  type DeflateRaw,
  type Gzip,
} from 'node:zlib';
import { promisify } from 'node:util';

export type ContentEncoding = 'gzip' | 'deflate';

/**
 * Chooses the encoding of a reply: the first element of `Accept-Encoding` that is exactly `gzip` or `deflate` (raw
 * deflate). Nomad: quality values are not supported, so `gzip;q=1` does not match. Replies to upgrade requests are
 * never compressed.
 */
export function chooseEncoding(headers: IncomingHttpHeaders): ContentEncoding | undefined {
  const accepted = headers['accept-encoding'];
  if (accepted === undefined || headers.upgrade !== undefined) return undefined;
  for (const element of accepted.split(',')) {
    const name = element.trim();
    if (name === 'gzip' || name === 'deflate') return name;
  }
  return undefined;
}

/** The fastest, because replies are mostly sent over a fast network. */
export const LEVEL = 1;
/** Below this size, compressing synchronously is faster than using the thread pool. */
const INLINE_BYTES = 16 * 1024;
/** Up to this size, compression saves no packet, so it does not pay for setting up zlib. */
const STORED_BYTES = 256;
/** RFC 1952: deflate, without a name, a time or an operating system. */
export const GZIP_HEADER = Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff]);
const gzipAsync = promisify(gzip);
const deflateRawAsync = promisify(deflateRaw);

/** Compresses a complete body. */
export function compress(encoding: ContentEncoding, body: Uint8Array): Uint8Array | Promise<Uint8Array> {
  if (encoding === 'gzip' && body.length <= STORED_BYTES) return storedGzip(body);
  const options = { level: LEVEL };
  if (body.length <= INLINE_BYTES) return encoding === 'gzip' ? gzipSync(body, options) : deflateRawSync(body, options);
  return encoding === 'gzip' ? gzipAsync(body, options) : deflateRawAsync(body, options);
}

/** Wraps a body in gzip (RFC 1952) as one final block without compression (RFC 1951, section 3.2.4). */
function storedGzip(body: Uint8Array): Buffer {
  const gzipped = Buffer.allocUnsafe(GZIP_HEADER.length + 5 + body.length + 8);
  gzipped.set(GZIP_HEADER);
  let at = gzipped.writeUInt8(1, GZIP_HEADER.length);
  at = gzipped.writeUInt16LE(body.length, at);
  at = gzipped.writeUInt16LE(0xffff - body.length, at);
  gzipped.set(body, at);
  at = gzipped.writeUInt32LE(crc32(body), at + body.length);
  gzipped.writeUInt32LE(body.length, at);
  return gzipped;
}

type Compressed = Uint8Array | Promise<Uint8Array>;

/** Caches the compressed versions of shared bodies while these are in use. */
const cache = new WeakMap<Uint8Array, Map<ContentEncoding, Compressed>>();

/** Compresses a body that several replies share, once per encoding. */
export function compressOnce(encoding: ContentEncoding, body: Uint8Array): Compressed {
  const known = cache.get(body) ?? new Map<ContentEncoding, Compressed>();
  cache.set(body, known);
  const compressed = known.get(encoding) ?? compress(encoding, body);
  known.set(encoding, compressed);
  return compressed;
}

/** Creates a compressor that flushes every write, for live streams. */
export function createStreamCompressor(encoding: ContentEncoding): Gzip | DeflateRaw {
  const options = { level: LEVEL, flush: constants.Z_SYNC_FLUSH };
  const compressor = encoding === 'gzip' ? createGzip(options) : createDeflateRaw(options);
  // Nomad's clients start reading when they receive the compressor's header, which would otherwise only be sent with
  // the first data.
  compressor.flush();
  return compressor;
}
