import { openHttpRequest, type HttpRequest } from '#http-request';
import { channel } from 'node:diagnostics_channel';
import type { Agent } from 'node:http';
import type { RequestOptions } from 'node:https';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';
import { ConnectionFailed } from '../errors.js';
import type { ApiRequest, ApiResponse, Transport } from '../transport.js';
import { connectionAdvice } from './connection-advice.js';
import type { ConnectionOptions } from './connection-options.js';
import { openWebSocket } from './node-web-socket.js';
import { createProxyAgent } from './proxy.js';
import { responseBody } from './response-body.js';
import { targetOf, type Target } from './target.js';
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
    const { options, tls, target } = await this.#request(request);
    let peer: DetailedPeerCertificate | undefined;
    const onHandshake = (socket: TLSSocket): void => void (peer = socket.getPeerCertificate(true));
    const sent = openHttpRequest({ ...options, tls, body, signal, onHandshake });
    const incoming = await sent.catch((reason: unknown) => {
      const error = signal?.aborted === true ? abortError(signal) : reason;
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
      body: responseBody(incoming),
    };
    EXCHANGES.publish({ transport: this, request, response });
    return response;
  }

  async open(request: ApiRequest) {
    const { options, target } = await this.#request(request);
    const socket = await openWebSocket(target, options, request.signal).catch((error: unknown) => {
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
  async #request({ method, path, headers }: ApiRequest): Promise<{
    readonly target: Target;
    readonly options: RequestOptions;
    readonly tls: HttpRequest['tls'];
  }> {
    const { httpAuth } = this.#options;
    const target = (this.#target ??= targetOf(this.#options));
    const { proxy, isSecure } = target;
    this.#agent ??= proxy === undefined ? undefined : createProxyAgent(proxy, { isSecure });
    const agent = await this.#agent;
    // Proxy agents do not pass an IP address on to TLS.
    const tlsServerName = this.#options.tlsServerName || (proxy && target.options.host) || '';
    const tls = isSecure ? tlsOptions({ ...this.#options, tlsServerName }) : undefined;
    // Within one machine, compressing takes longer than sending.
    const encoding = target.isLocal ? {} : { 'Accept-Encoding': 'gzip' };
    const options: RequestOptions = {
      ...target.options,
      ...tls,
      method,
      path: `${target.directory}${path}`,
      headers: { ...(target.isSocket ? { Host: '127.0.0.1' } : {}), ...encoding, ...headers },
      ...(httpAuth === '' ? {} : { auth: httpAuth }),
      ...(agent === undefined ? {} : { agent }),
    };
    return { target, options, tls };
  }
}

/** The error of Node's own APIs, because the reason of a signal can be any value. */
const abortError = ({ reason }: AbortSignal): Error =>
  Object.assign(new Error('The operation was aborted', { cause: reason }), { name: 'AbortError', code: 'ABORT_ERR' });
