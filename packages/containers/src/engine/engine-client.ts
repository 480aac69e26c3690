import { isSteppeError } from '@steppe/domain';
import type { Clock } from '@steppe/runtime';
import { clientTls } from '@steppe/runtime/tls/internal';
import type { ClientRequest, IncomingMessage, RequestOptions } from 'node:http';
import { request as plainRequest } from 'node:http';
import { request as tlsRequest } from 'node:https';
import type { Readable } from 'node:stream';
import { Duplex, pipeline } from 'node:stream';
import { containersError } from '../errors.js';
import type { EngineEndpoint } from './endpoint.js';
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
  /** Until the response headers arrive; default: the client's. `Infinity` for calls that wait for a container. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal | undefined;
  /** Called instead of a response if the engine upgrades the connection. */
  readonly onUpgrade?: (socket: Duplex) => void;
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
  readonly #findEndpoint: () => EngineEndpoint;
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  #found: EngineEndpoint | undefined;
  #version: Promise<string> | undefined;

  /** @param findEndpoint - called again until it succeeds, because its files may appear later */
  constructor(findEndpoint: () => EngineEndpoint, { clock }: { readonly clock: Clock }, timeoutMs = TIMEOUT_MS) {
    this.#findEndpoint = findEndpoint;
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
  }

  /** Resolves if the engine responds. Rejects with the `ENGINE_…` errors. */
  async ping({ timeoutMs }: { readonly timeoutMs: number }): Promise<void> {
    (await this.#send({ path: '/_ping', timeoutMs }, '')).resume();
  }

  /** Returns the decoded response; `undefined` if it is empty. Rejects with the `ENGINE_…` errors. */
  async json(call: EngineCall): Promise<unknown> {
    const text = await this.#textOf(await this.open(call));
    return text === '' ? undefined : parsedJson(text);
  }

  /** Hijacks the connection of a call for a bidirectional stream. Rejects as {@link EngineClient.open}. */
  async connect(call: EngineCall): Promise<Duplex> {
    const headers = { ...call.headers, connection: 'Upgrade', upgrade: 'tcp' };
    this.#version ??= this.#negotiate();
    const version = await this.#version;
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
    this.#version ??= this.#negotiate();
    try {
      return await this.#send(call, await this.#version);
    } catch (error) {
      // The engine may have another version next time.
      if (!isSteppeError(error, 'ENGINE_REFUSED')) this.#version = undefined;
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
    this.#found ??= this.#findEndpoint();
    return this.#found;
  }

  /** New engines refuse old versions and old engines new ones, so the version is never fixed. */
  async #negotiate(): Promise<string> {
    if (this.#endpoint.apiVersion !== '') return `/v${this.#endpoint.apiVersion}`;
    const answer = await this.#send({ path: '/_ping' }, '');
    answer.resume();
    const offered = Number(answer.headers['api-version']);
    return Number.isNaN(offered) ? '' : `/v${Math.min(offered, NEWEST_API).toFixed(2)}`;
  }

  async #send(call: EngineCall, version: string): Promise<IncomingMessage> {
    const answer = await this.#responseTo(call, version);
    const { statusCode: status = 0 } = answer;
    if (status < 400) return answer;
    const text = await this.#textOf(answer, MAX_ERROR_BYTES);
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
      const request = tls === undefined ? plainRequest(options) : tlsRequest({ ...options, ...clientTls(tls) });
      const timer =
        timeoutMs === Number.POSITIVE_INFINITY
          ? undefined
          : this.#clock.setTimer(timeoutMs, () => request.destroy(this.#timedOut(`${method} ${path}`)));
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

  #timedOut(call: string): Error {
    return containersError({ code: 'ENGINE_TIMEOUT', call }, `the engine did not respond in time: ${call}`);
  }

  #failure(error: unknown, signal?: AbortSignal): unknown {
    if (signal?.aborted === true) return signal.reason;
    if (isSteppeError(error, 'ENGINE_TIMEOUT')) return error;
    const { text } = this.#endpoint;
    const message = `Cannot connect to the Docker daemon at ${text}. Is the docker daemon running?`;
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
