import { SystemClock } from '@steppe/runtime';
import { AbortScope } from '@steppe/runtime/internal';
import { createHash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { decompress } from '../archive/decompress.js';
import { codingsOf } from './content-encoding.js';
import { httpGet, type HttpRequest } from './http-get.js';

interface SaveOptions {
  /** Name of a hash function. */
  readonly hash?: string | undefined;
  readonly maxBytes: number;
}

export interface HttpDownload extends HttpRequest, SaveOptions {
  readonly timeoutMs: number;
}

export interface SavedFile {
  readonly path: string;
  readonly size: number;
  /** In hexadecimal; empty if no hash was asked for. */
  readonly sum: string;
}

/** Downloads a URL into a new file, as the server sends it. `encoding` is the response's `Content-Encoding`. */
export async function downloadFile(
  path: string,
  request: HttpDownload,
): Promise<SavedFile & { readonly encoding: string | undefined }> {
  const deadline = new AbortScope({ clock: new SystemClock(), timeoutMs: request.timeoutMs });
  const { signal } = deadline;
  try {
    const answer = await httpGet({ ...request, signal });
    refuseLarge(Number(answer.headers['content-length'] ?? 0), request.maxBytes);
    const saved = await saveFile(path, readBody(answer), request);
    // An abort ends a body of unknown length as if it were complete.
    signal.throwIfAborted();
    return { ...saved, encoding: answer.headers['content-encoding'] };
  } catch (error) {
    throw signal.aborted ? new Error('the download took longer than this node allows') : error;
  } finally {
    // Also closes a response that was refused unread.
    deadline.abort();
  }
}

/** Writes a stream into a new file. */
export async function saveFile(
  path: string,
  content: AsyncIterable<Buffer>,
  { hash, maxBytes }: SaveOptions,
): Promise<SavedFile> {
  const sum = hash === undefined ? undefined : createHash(hash);
  let size = 0;
  async function* measured(): AsyncGenerator<Buffer> {
    for await (const chunk of limitBytes(content, maxBytes)) {
      size += chunk.length;
      sum?.update(chunk);
      yield chunk;
    }
  }
  await pipeline(measured(), createWriteStream(path, { flags: 'wx' }));
  return { path, size, sum: sum?.digest('hex') ?? '' };
}

/** Downloads a small file into a string. */
export async function downloadText(request: HttpRequest, maxBytes: number): Promise<string> {
  const answer = await httpGet(request);
  const codings = codingsOf(answer.headers['content-encoding']);
  const content = await text(limitBytes(decompress(limitBytes(readBody(answer), maxBytes), codings), maxBytes));
  request.signal?.throwIfAborted();
  return content;
}

async function* readBody(answer: IncomingMessage): AsyncGenerator<Buffer> {
  // Node.js undoes only `chunked`, and passes any other coding on.
  const { 'transfer-encoding': transfer = 'chunked' } = answer.headers;
  if (!/^(?:chunked|identity)$/i.test(transfer)) throw new Error(`unsupported Transfer-Encoding: ${transfer}`);
  try {
    yield* answer;
  } catch (error) {
    throw new Error('the connection ended before the download was complete', { cause: error });
  }
}

async function* limitBytes(chunks: AsyncIterable<Buffer>, maxBytes: number): AsyncGenerator<Buffer> {
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    refuseLarge(bytes, maxBytes);
    yield chunk;
  }
}

function refuseLarge(bytes: number, maxBytes: number): void {
  if (maxBytes > 0 && bytes > maxBytes) throw new Error(`the file is larger than http_max_size (${maxBytes} bytes)`);
}
