import { STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';
import type { Reply } from '../reply/reply.js';
import { MAX_HEAD_BYTES } from './connection-guard.js';
import { UnsupportedMethod } from './http-listener.js';
import { rawResponse } from './raw-reply.js';

interface ParserError extends Error {
  readonly code?: string;
  readonly rawPacket?: Buffer;
}

/**
 * Responds to requests that the HTTP parser rejects. An unknown method gets the same reply as any other unsupported
 * method of the path; everything else is a bad request.
 */
export class ParseErrors {
  readonly #rejectMethod: (path: string) => Reply | undefined;
  readonly #responseHeaders: string;

  constructor(
    options: { readonly responseHeaders: Readonly<Record<string, string>> },
    { rejectMethod }: { readonly rejectMethod: (path: string) => Reply | undefined },
  ) {
    this.#rejectMethod = rejectMethod;
    this.#responseHeaders = Object.entries(options.responseHeaders)
      .map(([name, value]) => `${name}: ${value}\r\n`)
      .join('');
  }

  readonly respond = (error: ParserError, socket: Duplex): void => {
    if (!socket.writable || error.code === 'ECONNRESET') {
      socket.destroy();
      return;
    }
    socket.end(this.#bytes(error));
  };

  #bytes(error: ParserError): string {
    if (error instanceof UnsupportedMethod) return this.#wrongMethod(error.path);
    if (error.code === 'HPE_HEADER_OVERFLOW') return badRequest(431, `: the limit is ${MAX_HEAD_BYTES / 1_024} KiB`);
    const line = error.code === 'HPE_INVALID_METHOD' ? requestLine(error.rawPacket) : undefined;
    return line === undefined ? badRequest(400) : this.#wrongMethod(line);
  }

  #wrongMethod(target: string): string {
    const vary = 'Vary: Accept-Encoding\r\n';
    const reply = this.#rejectMethod(target.replace(/\?.*/s, ''));
    if (reply?.kind !== 'bytes') return rawResponse('404 Not Found', '', '', vary);
    const status = `${reply.status} ${STATUS_CODES[reply.status]}`;
    const body = Buffer.from(reply.body).toString('utf8');
    return rawResponse(status, 'text/plain; charset=utf-8', body, vary + this.#responseHeaders);
  }
}

/** The target of a request whose method is a valid token but unknown. */
function requestLine(packet: Buffer | undefined): string | undefined {
  const head = packet?.subarray(0, 8 * 1024).toString('latin1') ?? '';
  return /^[!#$%&'*+.^_`|~0-9A-Za-z-]+ (\/[^\s]*) HTTP\/1\.[01]\r?\n/.exec(head)?.[1];
}

const badRequest = (status: 400 | 431, detail = ''): string =>
  rawResponse(
    `${status} ${STATUS_CODES[status]}`,
    'text/plain; charset=utf-8',
    `${status} ${STATUS_CODES[status]}${detail}`,
  );
