import {
  request as plainRequest,
  type ClientRequest,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type RequestOptions,
} from 'node:http';
import { request as secureRequest } from 'node:https';
import { isIP } from 'node:net';
import { Readable } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { sharedLookup } from '../net/host-lookup.js';
import { clientTls, nameOptions, withTrustProblems, type ClientTlsOptions } from '../tls/client-tls.js';
import { onAbort, withDeadline, type Deadline } from '../waiting/abort-scope.js';

type NodeOptions = Pick<
  RequestOptions,
  'host' | 'port' | 'localAddress' | 'socketPath' | 'path' | 'method' | 'headers' | 'auth' | 'agent'
>;

export interface HttpRequest extends Readonly<NodeOptions> {
  /** In place of `host`, `port` and `path`. Its scheme decides on TLS; without a URL, the presence of `tls` does. */
  readonly url?: URL;
  /** The result of `clientTls`; default: the system's CAs. */
  readonly tls?: ClientTlsOptions | undefined;
  readonly body?: string | Uint8Array | AsyncIterable<Uint8Array> | undefined;
  /** Also ends the response body. */
  readonly signal?: AbortSignal | undefined;
  /** Called for a new TLS connection before the peer is verified, because a failure discards its certificate. */
  readonly onHandshake?: (socket: TLSSocket) => void;
}

export interface HttpReply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** Sends a request and reads its response, both within the deadline. Follows no redirect. Rejects as {@link openHttpRequest}. */
export function httpRequest(
  request: Omit<HttpRequest, 'signal'>,
  limits: Deadline & { readonly maxBytes: number },
): Promise<HttpReply> {
  return withDeadline(limits, async (signal) => {
    const response = await openHttpRequest({ ...request, signal });
    const body = await readBody(response, limits.maxBytes);
    return { status: response.statusCode ?? 0, headers: response.headers, body };
  });
}

/**
 * Sends a request, and resolves when the response begins. The caller consumes or destroys the response. After `CONNECT`, or
 * an upgrade that it asked for, the caller owns `response.socket` instead.
 * Rejects with the signal's reason, or with Node's error, for `errorMessage` to describe.
 */
export function openHttpRequest({
  url,
  tls,
  body,
  signal,
  onHandshake,
  ...options
}: HttpRequest): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const isSecure = url === undefined ? tls !== undefined : url.protocol === 'https:';
    const start = isSecure ? secureRequest : plainRequest;
    const host = url?.hostname.replace(/^\[|\]$/g, '') ?? '';
    // Proxy agents do not pass an IP address on to TLS, so Node.js would expect the proxy's name, or `localhost`.
    const name = options.agent && isIP(host) !== 0 && tls?.servername === undefined ? nameOptions(host) : {};
    const settings = { lookup: sharedLookup, ...options, ...(isSecure && { ...name, ...(tls ?? clientTls()) }) };
    const request = url === undefined ? start(settings) : start(url, settings);
    let response: IncomingMessage | undefined;
    const unsubscribe = onAbort(signal, (reason) => {
      // A request that waits for its proxy emits no error when it is destroyed.
      reject(reason);
      (response ?? request).destroy(reason as Error);
    });
    request.once('response', (incoming) => resolve((response = incoming)));
    // A server may respond before it has read the body. Its response then takes precedence over the failed upload.
    request.on('error', (error) => reject(withTrustProblems(error)));
    request.once('close', () => {
      unsubscribe();
      if (response === undefined) reject(new Error('the connection was closed without a response'));
    });
    if (request.method === 'CONNECT' || request.hasHeader('upgrade')) {
      request.once(
        request.method === 'CONNECT' ? 'connect' : 'upgrade',
        (incoming: IncomingMessage, _, head: Buffer) => {
          if (head.length > 0) incoming.socket.unshift(head);
          resolve((response = incoming));
        },
      );
    }
    if (isSecure && onHandshake !== undefined) {
      request.once('socket', (socket) => {
        if (!request.reusedSocket) socket.prependOnceListener('secure', () => onHandshake(socket as TLSSocket));
      });
    }
    sendBody(request, body);
  });
}

function sendBody(request: ClientRequest, body: HttpRequest['body']): void {
  if (body === undefined) request.end();
  else if (typeof body === 'string' || ArrayBuffer.isView(body)) {
    // Node.js would send the body of a DELETE request without its length, so that servers ignore it.
    request.setHeader('Content-Length', Buffer.byteLength(body));
    request.end(body);
  } else {
    const source = body instanceof Readable ? body : Readable.from(body);
    source.on('error', (error) => request.destroy(error)).pipe(request);
    request.once('close', () => source.destroy());
  }
}

/** Reads a body into memory. Beyond `maxBytes` it destroys the stream, and rejects unless it may `truncate`. */
export async function readBody(
  body: AsyncIterable<Uint8Array>,
  maxBytes: number,
  { truncate = false }: { readonly truncate?: boolean } = {},
): Promise<Buffer> {
  // One growing buffer, because a list of tiny chunks would take many times the limit.
  let buffer = Buffer.alloc(0);
  let size = 0;
  for await (const chunk of body) {
    const part = chunk.subarray(0, maxBytes - size);
    if (size + part.length > buffer.length) {
      buffer = Buffer.concat([buffer], Math.min(maxBytes, 2 * size + part.length));
    }
    buffer.set(part, size);
    size += part.length;
    if (part.length === chunk.length) continue;
    if (truncate) break;
    throw new Error(`the response is larger than ${formatLimit(maxBytes)}`);
  }
  return buffer.subarray(0, size);
}

const formatLimit = (bytes: number): string => (bytes % 2 ** 20 === 0 ? `${bytes / 2 ** 20} MiB` : `${bytes} bytes`);
