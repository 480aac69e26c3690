import { errorMessage, isSteppeError } from '@steppe/domain';
import type { Clock } from '@steppe/runtime';
import { clientTls } from '@steppe/runtime/tls/internal';
import type { ClientRequest, IncomingMessage, RequestOptions } from 'node:http';
import { request as plainRequest } from 'node:http';
import { request as tlsRequest } from 'node:https';
import type { Readable } from 'node:stream';
import { Duplex, pipeline } from 'node:stream';
import { containersError } from '../errors.js';
import { connectionProblem } from './connection-problem.js';
import type { EngineEndpoint } from './endpoint.js';
import { invalidEndpoint } from './endpoint.js';
import { parsedJson, textAt } from './fields.js';

export interface EngineCall {
  readonly method?: 'GET' | 'POST' | 'DELETE';
  /** Without the version. */
  readonly path: string;
  /** Parameters without a value are left out. */
  readonly query?: Readonly<Record<string, string | undefined>>;
  /** A value to send as JSON, or a stream to send as a `tar` archive. */
  readonly body?: unknown;
  readonly archive?: Readable;
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * For the response headers, and again for a JSON body; by default, the client's for the headers only. `Infinity` for
   * calls that wait for a container.
   */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal | undefined;
  /** Called instead of a response if the engine upgrades the connection. */
  readonly onUpgrade?: (socket: Duplex) => void;
}

/** What the response to a ping says about the engine. */
interface Dialect {
  /** Prefix of paths, such as `/v1.41`; empty if the server names no version of the API. */
  readonly version: string;
  readonly isPodman: boolean;
}

/** Nomad's timeout for calls. */
const TIMEOUT_MS = 5 * 60_000;
/** The newest version that this client was written for. */
const NEWEST_API = 1.44;
/** Maximum size of an error body that is read. */
const MAX_ERROR_BYTES = 64 * 1_024;

/**
 * Sends requests to a container engine with Docker's HTTP API. Every request has its own connection, so that calls that
 * wait for a container never block others.
 */
export class EngineClient {
  readonly #findEndpoint: (answered?: string) => EngineEndpoint;
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  #found: EngineEndpoint | undefined;
  /** The address at which an engine has responded. It stays, because another engine would not know the containers. */
  #answered: string | undefined;
  #dialect: Promise<Dialect> | undefined;

  /** @param findEndpoint - called again for each ping, because sockets may appear later and certificates are renewed */
  constructor(
    findEndpoint: (answered?: string) => EngineEndpoint,
    { clock }: { readonly clock: Clock },
    timeoutMs = TIMEOUT_MS,
  ) {
    this.#findEndpoint = findEndpoint;
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
  }

  /** For messages. @throws ENGINE_ENDPOINT_INVALID */
  get address(): string {
    return this.#endpoint.text;
  }

  /** Resolves if the engine responds. Rejects with the `ENGINE_…` errors. */
  async ping({ timeoutMs }: { readonly timeoutMs: number }): Promise<void> {
    this.#found = this.#findEndpoint(this.#answered);
    this.#dialect = Promise.resolve(await this.#negotiate(timeoutMs));
  }

  /** Pings the engine unless it has responded before. Rejects with the `ENGINE_…` errors. */
  dialect(): Promise<Dialect> {
    this.#dialect ??= this.#negotiate(this.#timeoutMs).catch((error: unknown) => {
      this.#dialect = undefined;
      throw error;
    });
    return this.#dialect;
  }

  /** Returns the decoded response; `undefined` if it is empty. Rejects with the `ENGINE_…` errors. */
  async json(call: EngineCall): Promise<unknown> {
    const answer = await this.open(call);
    const { timeoutMs = Number.POSITIVE_INFINITY } = call;
    const timer = this.#limit(call, timeoutMs, answer);
    const text = await this.#textOf(answer).finally(() => timer?.cancel());
    return text === '' ? undefined : parsedJson(text);
  }

  /** Hijacks the connection of a call for a bidirectional stream. Rejects as {@link EngineClient.open}. */
  async connect(call: EngineCall): Promise<Duplex> {
    const headers = { ...call.headers, connection: 'Upgrade', upgrade: 'tcp' };
    const { version } = await this.dialect();
    return new Promise((resolve, reject) => {
      const onUpgrade = (socket: Duplex): void => resolve(socket);
      this.#send({ ...call, headers, onUpgrade }, version).then(
        // Some engines do not upgrade, and stream the data as the response body.
        (answer) => resolve(Duplex.from({ readable: answer, writable: answer.socket })),
        reject,
      );
    });
  }

  /** Returns the response as a stream, which the caller must consume. Rejects with the `ENGINE_…` errors. */
  async open(call: EngineCall): Promise<IncomingMessage> {
    const { version } = await this.dialect();
    try {
      return await this.#send(call, version);
    } catch (error) {
      // The engine may have another version next time.
      if (!isSteppeError(error, 'ENGINE_REFUSED')) this.#dialect = undefined;
      throw error;
    }
  }

  /** The error for a truncated response. */
  brokenOff(cause: unknown): Error {
    const { text } = this.#endpoint;
    const message = `the container engine at ${text} closed the connection`;
    return containersError({ code: 'ENGINE_UNREACHABLE', endpoint: text }, message, cause);
  }

  get #endpoint(): EngineEndpoint {
    this.#found ??= this.#findEndpoint(this.#answered);
    return this.#found;
  }

  /** New engines refuse old versions and old engines new ones, so the version is never fixed. */
  async #negotiate(timeoutMs: number): Promise<Dialect> {
    const { apiVersion, text } = this.#endpoint;
    const { headers } = (await this.#send({ path: '/_ping', timeoutMs }, '')).resume();
    this.#answered = text;
    const offered = Number(headers['api-version']);
    const version = apiVersion || (Number.isNaN(offered) ? '' : Math.min(offered, NEWEST_API).toFixed(2));
    return { version: version === '' ? '' : `/v${version}`, isPodman: headers['libpod-api-version'] !== undefined };
  }

  async #send(call: EngineCall, version: string): Promise<IncomingMessage> {
    const answer = await this.#responseTo(call, version);
    const { statusCode: status = 0 } = answer;
    if (status < 400) return answer;
    const timer = this.#limit(call, call.timeoutMs ?? this.#timeoutMs, answer);
    const text = await this.#textOf(answer, MAX_ERROR_BYTES).finally(() => timer?.cancel());
    const message = textAt(parsedJson(text), 'message') || text.trim() || `status ${status}`;
    throw containersError({ code: 'ENGINE_REFUSED', status }, `Error response from daemon: ${message}`);
  }

  #responseTo(call: EngineCall, version: string): Promise<IncomingMessage> {
    const { method = 'GET', path, query = {}, body, archive, signal, timeoutMs = this.#timeoutMs } = call;
    const { target, tls } = this.#endpoint;
    const parameters = new URLSearchParams();
    for (const [name, value] of Object.entries(query)) if (value !== undefined) parameters.set(name, value);
    const search = parameters.size === 0 ? '' : `?${parameters.toString()}`;
    const content = body === undefined ? undefined : JSON.stringify(body);
    const options: RequestOptions = {
      ...target,
      method,
      path: `${version}${path}${search}`,
      agent: false,
      headers: {
        // Go servers require a `Host` header, even on a Unix socket. With TLS, the certificate must have that name.
        ...(tls === undefined || 'socketPath' in target ? { host: 'docker' } : {}),
        ...(content === undefined
          ? {}
          : { 'content-type': 'application/json', 'content-length': `${Buffer.byteLength(content)}` }),
        ...(archive === undefined ? {} : { 'content-type': 'application/x-tar' }),
        ...call.headers,
      },
      ...(signal === undefined ? {} : { signal }),
    };
    return new Promise((resolve, reject) => {
      const request = this.#request(options);
      const timer = this.#limit(call, timeoutMs, request);
      request.on('response', (answer) => {
        timer?.cancel();
        resolve(answer);
      });
      request.on('upgrade', (_answer, socket, head) => {
        timer?.cancel();
        if (head.length > 0) socket.unshift(head);
        call.onUpgrade?.(socket);
      });
      request.on('error', (error) => {
        timer?.cancel();
        reject(this.#failure(error, signal));
      });
      send(request, { content, archive });
    });
  }

  #request(options: RequestOptions): ClientRequest {
    const { text, tls } = this.#endpoint;
    if (tls === undefined) return plainRequest(options);
    try {
      return tlsRequest({ ...options, ...clientTls(tls) });
    } catch (error) {
      throw invalidEndpoint(text, `cannot use the TLS certificate and key: ${errorMessage(error)}`);
    }
  }

  async #textOf(answer: IncomingMessage, maxBytes = Number.POSITIVE_INFINITY): Promise<string> {
    const chunks: Buffer[] = [];
    let size = 0;
    try {
      for await (const chunk of answer) {
        const bytes = Buffer.from(chunk);
        chunks.push(bytes);
        size += bytes.length;
        if (size > maxBytes) break;
      }
    } catch (error) {
      throw this.#failure(error);
    }
    return Buffer.concat(chunks).toString('utf8');
  }

  /** Ends a request or a response with ENGINE_TIMEOUT, unless the timer is cancelled. */
  #limit({ method = 'GET', path }: EngineCall, timeoutMs: number, stream: { destroy(error: Error): unknown }) {
    if (timeoutMs === Number.POSITIVE_INFINITY) return undefined;
    const call = `${method} ${path}`;
    return this.#clock.setTimer(timeoutMs, () =>
      stream.destroy(containersError({ code: 'ENGINE_TIMEOUT', call }, `the engine did not respond in time: ${call}`)),
    );
  }

  #failure(error: unknown, signal?: AbortSignal): unknown {
    if (signal?.aborted === true) return signal.reason;
    if (isSteppeError(error, 'ENGINE_TIMEOUT')) return error;
    const { text } = this.#endpoint;
    const message = `Cannot connect to the Docker daemon at ${text}: ${connectionProblem(error)}`;
    return containersError({ code: 'ENGINE_UNREACHABLE', endpoint: text }, message, error);
  }
}

function send(
  request: ClientRequest,
  { content, archive }: { readonly content: string | undefined; readonly archive: Readable | undefined },
): void {
  if (archive === undefined) request.end(content);
  // A failure of either stream ends the request with an error.
  else pipeline(archive, request, () => undefined);
}
