import { channel } from 'node:diagnostics_channel';
import type { Agent, IncomingMessage } from 'node:http';
import { request as httpRequest } from 'node:http';
import type { RequestOptions } from 'node:https';
import { request as httpsRequest } from 'node:https';
import { Readable } from 'node:stream';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';
import { createGunzip } from 'node:zlib';
import { ConnectionFailed } from '../errors.js';
import type { ApiRequest, ApiResponse, RequestContent, Transport } from '../transport.js';
import { connectionAdvice } from './connection-advice.js';
import type { ConnectionOptions } from './connection-options.js';
import { openWebSocket } from './node-web-socket.js';
import { proxyAgent } from './proxy.js';
import type { Target } from './target.js';
import { targetOf } from './target.js';
import { tlsOptions } from './tls-files.js';
import { transportProblem } from './transport-problem.js';

/** The errors of a connection that was never opened. */
const UNSENT: ReadonlySet<string> = new Set([
  'ECONNREFUSED',
  'ENOTFOUND',
  'EAI_AGAIN',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOENT',
]);

/** Tells the command line how each request ended, wherever its error is handled. Not a public API. */
const EXCHANGES = channel('steppe:api:exchange');

/** Sends requests over HTTP, HTTPS or a Unix socket, optionally through a proxy. */
export class NodeTransport implements Transport {
  readonly #options: ConnectionOptions;
  #target: Target | undefined;
  /** HTTP agent that keeps connections to the proxy open; `undefined` without a proxy. */
  #agent: Promise<Agent> | undefined;

  constructor(options: ConnectionOptions) {
    this.#options = options;
  }

  async send(request: ApiRequest): Promise<ApiResponse> {
    const { method, signal, body } = request;
    const { options, target } = await this.#request(request);
    let peer: DetailedPeerCertificate | undefined;
    const onPeer = (certificate: DetailedPeerCertificate): void => void (peer = certificate);
    const sent = exchange({ ...options, ...(signal && { signal }) }, body, { isSecure: target.isSecure, onPeer });
    const incoming = await sent.catch((error: unknown) => {
      const verb = `${method[0]}${method.slice(1).toLowerCase()}`;
      const way = target.proxy === undefined ? '' : `through the proxy ${target.proxy.host}: `;
      const problem = transportProblem(error, target);
      const failure = new ConnectionFailed(`${verb} "${target.origin}${options.path}": ${way}${problem}`, {
        cause: error,
        isUnsent: UNSENT.has((error as NodeJS.ErrnoException).code ?? ''),
        advice: connectionAdvice(error, { options: this.#options, target, request: options, peer }, Date.now()),
      });
      EXCHANGES.publish({ transport: this, request, failure });
      throw failure;
    });
    const response: ApiResponse = {
      status: incoming.statusCode ?? 0,
      header: (name) => incoming.headers[name]?.toString() ?? null,
      body: decodedBody(incoming),
    };
    EXCHANGES.publish({ transport: this, request, response });
    return response;
  }

  async open(request: ApiRequest) {
    const { options, target } = await this.#request(request);
    const socket = await openWebSocket(target, options).catch((error: unknown) => {
      const problem = transportProblem(error, target);
      const failure = new ConnectionFailed(`WebSocket "${target.origin}${options.path}": ${problem}`, {
        cause: error,
        advice: connectionAdvice(
          error,
          { options: this.#options, target, request: options, peer: undefined },
          Date.now(),
        ),
      });
      EXCHANGES.publish({ transport: this, request, failure });
      throw failure;
    });
    EXCHANGES.publish({ transport: this, request });
    return socket;
  }

  /** The target, and the options common to all requests. */
  async #request({
    method,
    path,
    headers,
  }: ApiRequest): Promise<{ readonly target: Target; readonly options: RequestOptions }> {
    const { httpAuth } = this.#options;
    const target = (this.#target ??= targetOf(this.#options));
    const { proxy, isSecure } = target;
    this.#agent ??= proxy === undefined ? undefined : proxyAgent(proxy, { isSecure });
    const agent = await this.#agent;
    const options: RequestOptions = {
      ...target.options,
      ...(isSecure ? tlsOptions(this.#options) : {}),
      method,
      path: `${target.folder}${path}`,
      headers: { ...(target.isSocket ? { Host: '127.0.0.1' } : {}), 'Accept-Encoding': 'gzip', ...headers },
      ...(httpAuth === '' ? {} : { auth: httpAuth }),
      ...(agent === undefined ? {} : { agent }),
    };
    return { target, options };
  }
}

function exchange(
  options: RequestOptions,
  body: RequestContent | undefined,
  { isSecure, onPeer }: { readonly isSecure: boolean; readonly onPeer: (peer: DetailedPeerCertificate) => void },
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const outgoing = isSecure ? httpsRequest(options, resolve) : httpRequest(options, resolve);
    outgoing.once('socket', (socket) => {
      if (!isSecure || outgoing.reusedSocket) return;
      // Before the verification, whose failure closes the socket and discards the certificate.
      socket.prependOnceListener('secure', () => onPeer((socket as TLSSocket).getPeerCertificate(true)));
    });
    // An agent may reject a request before reading the whole body. Its response then takes precedence over the upload error.
    outgoing.on('error', reject);
    if (body === undefined) outgoing.end();
    else if (typeof body === 'string' || body instanceof Uint8Array) {
      // Node would send the body of a DELETE request without its length, so that agents ignore it.
      outgoing.setHeader('Content-Length', Buffer.byteLength(body));
      outgoing.end(body);
    } else {
      Readable.from(body)
        .once('error', (error) => outgoing.destroy(error))
        .pipe(outgoing);
    }
  });
}

/** Response body without its content encoding. */
async function* decodedBody(response: IncomingMessage): AsyncGenerator<Uint8Array> {
  if (response.headers['content-encoding'] !== 'gzip') {
    yield* response as AsyncIterable<Uint8Array>;
    return;
  }
  const unpacked = createGunzip();
  response.once('error', (error) => unpacked.destroy(error));
  try {
    yield* response.pipe(unpacked) as AsyncIterable<Uint8Array>;
  } catch (error) {
    // Some agents announce gzip even for an empty body.
    if (unpacked.bytesWritten > 0) throw error;
  }
}
