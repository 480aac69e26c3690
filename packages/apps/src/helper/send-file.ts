import { lookup } from 'mrmime';
import { createReadStream, statSync, type Stats } from 'node:fs';
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';
import { extname } from 'node:path';

const ENCODINGS: Readonly<Record<string, string>> = { '.br': 'br', '.gz': 'gzip' };

/** A byte range that includes both ends. It is empty if `start` is greater than `end`. */
interface Range {
  readonly start: number;
  readonly end: number;
}

/**
 * Answers a `GET` or `HEAD` request with a file. A failure ends only that connection.
 * @param isEncoded - whether the file is a precompressed `.br` or `.gz` variant of the requested one
 * @returns false, without sending a response, if the file no longer exists
 */
export function sendFile(
  response: ServerResponse,
  file: string,
  caching: OutgoingHttpHeaders,
  isEncoded = false,
): boolean {
  const stats = tryStat(file);
  if (stats?.isFile() !== true) return false;
  const { size, mtime } = stats;
  const { headers, method } = response.req;
  const tag = `"${size}-${mtime.getTime()}"`;
  const common = { ...caching, ETag: `W/${tag}`, 'Last-Modified': mtime.toUTCString(), 'Accept-Ranges': 'bytes' };
  const range = rangeOf(response.req, stats);
  const { start, end } = range ?? { start: 0, end: size - 1 };
  if (headers['if-none-match'] === '*' || headers['if-none-match']?.includes(tag) === true)
    response.writeHead(304, common).end();
  else if (range !== undefined && start > end) response.writeHead(416, { 'Content-Range': `bytes */${size}` }).end();
  else {
    response.writeHead(range === undefined ? 200 : 206, {
      ...common,
      ...contentHeaders(file, isEncoded),
      'Content-Length': end - start + 1,
      ...(range !== undefined && { 'Content-Range': `bytes ${start}-${end}/${size}` }),
    });
    if (method === 'HEAD' || size === 0) response.end();
    else if (response.socket !== null) copy(file, { start, end }, response);
    // A pipelined request opens its file in its turn. Its queued headers make Node.js stop reading further ones.
    else response.once('socket', () => copy(file, { start, end }, response)).flushHeaders();
  }
  return true;
}

export function tryStat(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}

/**
 * Parses the Range header. `undefined` means the whole file, which HTTP allows as the answer to several ranges and to
 * malformed ones.
 */
function rangeOf({ method, headers }: IncomingMessage, { size, mtime }: Stats): Range | undefined {
  const [, first = '', last = ''] = /^bytes=(\d*)-(\d*)$/i.exec(headers.range ?? '') ?? [];
  // Only a date is compared, because a weak ETag never satisfies If-Range.
  const hasChanged = 'if-range' in headers && headers['if-range'] !== mtime.toUTCString();
  if (method !== 'GET' || first + last === '' || hasChanged || size === 0) return undefined;
  if (first === '') return { start: Math.max(0, size - Number(last)), end: size - 1 };
  return { start: Number(first), end: Math.min(size - 1, Number(last || size)) };
}

/**
 * Archives are downloads, so they get no Content-Encoding. Other compressed files do, because pages request them by
 * their full names and expect the browser to decompress them.
 */
const ARCHIVE = /\.(?:tar|cpio|img|iso|sql|dump)\.(?:br|gz)$/;

function contentHeaders(file: string, isEncoded: boolean): OutgoingHttpHeaders {
  const encoding = isEncoded || !ARCHIVE.test(file) ? ENCODINGS[extname(file)] : undefined;
  const type = lookup(encoding === undefined ? file : file.slice(0, -'.gz'.length));
  return {
    ...(typeof type === 'string' && { 'Content-Type': type === 'text/html' ? `${type};charset=utf-8` : type }),
    ...(encoding !== undefined && { 'Content-Encoding': encoding }),
  };
}

function copy(file: string, range: Range, response: ServerResponse): void {
  if (response.socket?.destroyed === true) return;
  const stream = createReadStream(file, range);
  response.on('close', () => stream.destroy());
  stream
    .on('error', () => response.destroy())
    // If the file has shrunk, the connection is closed, because the visitor would wait for the rest.
    .on('end', () => (stream.bytesRead > range.end - range.start ? response.end() : response.destroy()))
    .pipe(response, { end: false });
}
