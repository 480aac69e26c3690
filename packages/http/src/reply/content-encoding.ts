import type { IncomingHttpHeaders } from 'node:http';
import {
  constants,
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
const gzipAsync = promisify(gzip);
const deflateRawAsync = promisify(deflateRaw);

/** Compresses a complete body. */
export function compress(encoding: ContentEncoding, body: Uint8Array): Uint8Array | Promise<Uint8Array> {
  const options = { level: LEVEL };
  if (body.length <= INLINE_BYTES) return encoding === 'gzip' ? gzipSync(body, options) : deflateRawSync(body, options);
  return encoding === 'gzip' ? gzipAsync(body, options) : deflateRawAsync(body, options);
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
