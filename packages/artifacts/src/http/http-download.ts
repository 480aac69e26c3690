import { createHash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { HttpRequest } from './http-get.js';
import { httpGet } from './http-get.js';

export interface HttpDownload extends HttpRequest {
  /** Name of a hash function. */
  readonly hash?: string | undefined;
  readonly timeoutMs: number;
  readonly maxBytes: number;
}

/** Downloads a URL into a new file. @returns the hash of the file in hexadecimal; empty if none was asked for */
export async function downloadFile(path: string, request: HttpDownload): Promise<string> {
  const { timeoutMs, maxBytes, hash } = request;
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    const answer = await httpGet({ ...request, signal });
    refuseLarge(Number(answer.headers['content-length'] ?? 0), maxBytes);
    const sum = hash === undefined ? undefined : createHash(hash);
    await pipeline(answer, meter(maxBytes, sum), createWriteStream(path, { flags: 'wx' }), { signal });
    return sum?.digest('hex') ?? '';
  } catch (error) {
    throw signal.aborted ? new Error('the download took longer than this node allows') : error;
  }
}

/** Downloads a small file into a string. */
export async function downloadText(request: HttpRequest, maxBytes: number): Promise<string> {
  const answer: IncomingMessage = await httpGet(request);
  let text = '';
  for await (const chunk of answer.setEncoding('utf8')) {
    text += chunk;
    refuseLarge(text.length, maxBytes);
  }
  return text;
}

function meter(maxBytes: number, sum: { update(chunk: Buffer): unknown } | undefined): Transform {
  let bytes = 0;
  return new Transform({
    transform: (chunk: Buffer, _encoding, done) => {
      bytes += chunk.length;
      try {
        refuseLarge(bytes, maxBytes);
        sum?.update(chunk);
        done(null, chunk);
      } catch (error) {
        done(error as Error);
      }
    },
  });
}

function refuseLarge(bytes: number, maxBytes: number): void {
  if (maxBytes > 0 && bytes > maxBytes) throw new Error(`the file is larger than http_max_size (${maxBytes} bytes)`);
}
