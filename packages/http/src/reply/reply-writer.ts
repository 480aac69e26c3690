import { encodeJson, errorMessage, isSteppeError, JsonSnapshot } from '@steppe/values';
import { AsyncResource } from 'node:async_hooks';
import type { ServerResponse } from 'node:http';
import type { Writable } from 'node:stream';
import { compress, compressOnce, createStreamCompressor, type ContentEncoding } from './content-encoding.js';
import { addToList } from './middleware-headers.js';
import { JSON_TYPE, type ByteSink, type ChunkedReply, type Reply, type ReplyHeaders } from './reply.js';
import type { ReplyBatch } from './reply-batch.js';
import { SharedCompressor } from './shared-compressor.js';

export interface WriteOptions {
  /** Headers of every reply, unless the reply has its own. Other ones may already be set on the response. */
  readonly headers: ReplyHeaders;
  readonly pretty: boolean;
  readonly encoding: ContentEncoding | undefined;
  /** Aborts when the caller disconnects or the agent stops. */
  readonly signal: () => AbortSignal;
  readonly batch?: ReplyBatch | undefined;
}

/**
 * Sends a reply; resolves (or returns) when the last byte has been passed to the socket or the batch.
 * @throws if the status or a header is invalid
 */
export function writeReply(res: ServerResponse, reply: Reply, options: WriteOptions): Promise<void> | undefined {
  switch (reply.kind) {
    case 'json': {
      const { value, headers } = reply;
      const isShared = value instanceof JsonSnapshot && !options.pretty;
      const body = isShared ? snapshotBytes(value) : encodeJson(value, options);
      return writeBody(res, { status: 200, body, type: JSON_TYPE, headers, isShared }, options);
    }
    case 'empty':
      return writeBody(res, { status: reply.status, body: '', headers: reply.headers }, options);
    case 'bytes':
      return writeBody(res, reply, options);
    case 'stream':
      return writeStream(res, reply, options);
    case 'chunks':
      return writeChunks(res, reply, options);
    default:
      throw new TypeError('the handler returned no reply, such as json(value) or empty()');
  }
}

const SNAPSHOT_BYTES = new WeakMap<JsonSnapshot, Buffer>();

/** The same buffer for each reply, so that a snapshot is also compressed only once. */
function snapshotBytes(snapshot: JsonSnapshot): Buffer {
  let bytes = SNAPSHOT_BYTES.get(snapshot);
  if (bytes === undefined) SNAPSHOT_BYTES.set(snapshot, (bytes = Buffer.from(snapshot.compact)));
  return bytes;
}

interface WholeReply {
  readonly status: number;
  readonly body: Uint8Array | string;
  /** Content type, unless the headers have one. */
  readonly type?: string;
  readonly headers?: ReplyHeaders | undefined;
  readonly isShared?: boolean;
}

function writeBody(res: ServerResponse, reply: WholeReply, options: WriteOptions): Promise<void> | undefined {
  const { status, body, isShared = false } = reply;
  const { encoding, batch } = options;
  const headers = headersOf(reply, options);
  // Nomad does not encode empty bodies either: its clients would treat them as a body, and fail to decode it.
  if (encoding === undefined || body.length === 0 || hasNoBody(status))
    return end(res, { status, headers, body }, batch);
  headers['Content-Encoding'] = encoding;
  const whole = typeof body === 'string' ? Buffer.from(body) : body;
  const compressed = isShared ? compressOnce(encoding, whole) : compress(encoding, whole);
  if (compressed instanceof Uint8Array) return end(res, { status, headers, body: compressed }, batch);
  return compressed.then((bytes) => end(res, { status, headers, body: bytes }));
}

const hasNoBody = (status: number): boolean => status === 204 || status === 304;

/** Headers for a single `writeHead` call, which is faster than repeated `setHeader` calls. */
type OwnHeaders = Record<string, string | number>;

function headersOf({ type, headers }: WholeReply, options: WriteOptions): OwnHeaders {
  const all: OwnHeaders = {};
  for (const name in options.headers) all[name] = options.headers[name] as string;
  if (type !== undefined) all['Content-Type'] = type;
  // Otherwise, a name that differs only in case would produce a duplicate header.
  for (const name in headers) all[canonicalName(name)] = headers[name] as string;
  return all;
}

/** Names of the headers that this file sets, by their lower-case form. */
const CANONICAL_NAMES = new Map(
  ['Vary', 'Content-Type', 'Content-Encoding', 'Content-Length'].map((name) => [name.toLowerCase(), name]),
);

const canonicalName = (name: string): string =>
  name === 'Content-Type' || name.startsWith('X-') ? name : (CANONICAL_NAMES.get(name.toLowerCase()) ?? name);

/** Up to this length, it is faster to send text as a string, which goes out in one packet with the headers. */
const MAX_INLINE_LENGTH = 2_048;

function end(
  res: ServerResponse,
  {
    status,
    headers,
    body,
  }: { readonly status: number; readonly headers: OwnHeaders; readonly body: string | Uint8Array },
  batch?: ReplyBatch,
): undefined {
  const chunk = typeof body === 'string' && body.length > MAX_INLINE_LENGTH ? Buffer.from(body) : body;
  if (!hasNoBody(status)) headers['Content-Length'] = Buffer.byteLength(chunk);
  res.writeHead(status, headers);
  if (batch === undefined) res.end(chunk);
  else batch.end(res, chunk);
}

async function writeStream(
  res: ServerResponse,
  { headers, run, isShared = false, breaksOnError = false }: Extract<Reply, { kind: 'stream' }>,
  options: WriteOptions,
): Promise<void> {
  const { signal } = options;
  const out = openBody(res, { status: 200, headers, isShared }, options);
  try {
    await run(createSink(out), { signal: signal() });
  } catch (error) {
    // A stalled reader would not receive the end of the stream either.
    if (breaksOnError || isSteppeError(error, 'READER_STALLED')) res.destroy();
    // The status has already been sent; as in Nomad, the error text follows the last frame.
    else if (!res.destroyed) out.write(errorMessage(error));
  }
  // Frees the buffers of a caller that has disconnected.
  if (res.socket?.readableEnded === true) res.destroy();
  else if (!res.destroyed) out.end();
}

/** Sends a body in chunks, with backpressure. */
async function writeChunks(
  res: ServerResponse,
  { status, headers, body, signal }: ChunkedReply,
  options: WriteOptions,
): Promise<void> {
  const out = openBody(res, { status, headers, isShared: false }, options);
  const close = (): void => void res.destroy();
  signal?.addEventListener('abort', close, { once: true });
  try {
    signal?.throwIfAborted();
    for await (const chunk of body) {
      if (res.destroyed) return;
      if (res.req.method === 'HEAD') break;
      if (!out.write(chunk)) await waitForDrain(out, res);
    }
    if (!res.destroyed) out.end();
  } catch {
    // The source was interrupted; ending the reply normally would make it look complete.
    close();
  } finally {
    signal?.removeEventListener('abort', close);
  }
}

function waitForDrain(out: Writable, res: ServerResponse): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      out.off('drain', done);
      res.off('close', done);
      resolve();
    };
    out.once('drain', done);
    res.once('close', done);
  });
}

/** Sends the headers, and returns the stream for the body: the response, or a compressor in front of it. */
function openBody(
  res: ServerResponse,
  { status, headers, isShared }: Pick<ChunkedReply, 'status' | 'headers'> & { readonly isShared: boolean },
  { headers: common, encoding }: WriteOptions,
): Writable {
  setHeaders(res, common);
  setHeaders(res, headers);
  // Middleware and proxies that compress would hold data back until their buffer is full.
  addToList(res, 'Cache-Control', 'no-transform');
  res.statusCode = status;
  if (encoding === undefined) {
    res.flushHeaders();
    return res;
  }
  res.setHeader('Content-Encoding', encoding);
  res.flushHeaders();
  const out = isShared ? new SharedCompressor(encoding) : createStreamCompressor(encoding);
  out.pipe(res);
  // After a disconnect, the compressor's native memory would otherwise wait for a garbage collection.
  res.once('close', () => out.destroy());
  // Write errors after a disconnect only end the stream, which the signal does as well.
  out.on('error', () => res.destroy());
  return out;
}

function createSink(out: Writable): ByteSink {
  // A log line or an event is written in the async context of the request that has caused it.
  const scope = new AsyncResource('ReplyStream');
  return {
    write: (chunk) => out.destroyed || scope.runInAsyncScope(() => out.write(chunk)),
    onDrain: (callback) => void out.once('drain', callback),
  };
}

/** Removes what a failed attempt to send a reply has left on the response. */
export function discardHeaders(res: ServerResponse, { headers = {} }: Reply): void {
  for (const name of [...Object.keys(headers), 'Content-Encoding', 'Content-Length']) res.removeHeader(name);
  res.statusMessage = '';
}

/** Sets headers, replacing existing ones with the same names. */
export function setHeaders(res: ServerResponse, headers: ReplyHeaders = {}): void {
  for (const name in headers) res.setHeader(name, headers[name] as string);
}
