import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { Clock } from '@steppe/runtime';
import { clientTls, openHttpRequest, readBody, type HttpRequest } from '@steppe/runtime/http/internal';
import { AbortScope, raceDeadline, type Deadline } from '@steppe/runtime/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import type { IncomingMessage } from 'node:http';
import { Duplex, type Readable } from 'node:stream';
import { createSecureContext } from 'node:tls';
import * as v from 'valibot';
import { containersError } from '../errors.js';
import { connectionProblem } from './connection-problem.js';
import { invalidEndpoint, type EngineEndpoint } from './endpoint.js';
import { REFUSAL } from './engine-replies.js';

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
const MAX_JSON_BYTES = 64 * 2 ** 20;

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
  detectDialect(): Promise<Dialect> {
    this.#dialect ??= this.#negotiate(this.#timeoutMs).catch((error: unknown) => {
      this.#dialect = undefined;
      throw error;
    });
    return this.#dialect;
  }

  /** Returns the decoded response; `undefined` if it is not JSON. Rejects with the `ENGINE_…` errors. */
  async json(call: EngineCall): Promise<unknown> {
    const answer = await this.open(call);
    const { timeoutMs = Number.POSITIVE_INFINITY } = call;
    const text = await this.#readText(answer, this.#deadline(call, timeoutMs));
    return tryDecodeJson(v.unknown(), text);
  }

  /** Hijacks the connection of a call for a bidirectional stream. Rejects as {@link EngineClient.open}. */
  async connect(call: EngineCall): Promise<Duplex> {
    const headers = { ...call.headers, connection: 'Upgrade', upgrade: 'tcp' };
    const { version } = await this.detectDialect();
    const answer = await this.#send({ ...call, headers }, version);
    // Some engines do not upgrade, and stream the data as the response body.
    return answer.statusCode === 101 ? answer.socket : Duplex.from({ readable: answer, writable: answer.socket });
  }

  /** Returns the response as a stream, which the caller must consume. Rejects with the `ENGINE_…` errors. */
  async open(call: EngineCall): Promise<IncomingMessage> {
    const { version } = await this.detectDialect();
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
    const answer = await this.#sendRequest(call, version);
    const { statusCode: status = 0 } = answer;
    if (status < 400) return answer;
    const text = await this.#readText(answer, this.#deadline(call, call.timeoutMs ?? this.#timeoutMs));
    const message = tryDecodeJson(REFUSAL, text)?.message || text.trim() || `status ${status}`;
    throw containersError({ code: 'ENGINE_REFUSED', status }, `Error response from daemon: ${message}`);
  }

  async #sendRequest(call: EngineCall, version: string): Promise<IncomingMessage> {
    const { method = 'GET', path, query = {}, body, archive, signal, timeoutMs = this.#timeoutMs } = call;
    const { target, tls } = this.#endpoint;
    const parameters = new URLSearchParams();
    for (const [name, value] of Object.entries(query)) if (value !== undefined) parameters.set(name, value);
    const search = parameters.size === 0 ? '' : `?${parameters.toString()}`;
    const content = body === undefined ? undefined : JSON.stringify(body);
    const request: HttpRequest = {
      ...target,
      method,
      path: `${version}${path}${search}`,
      agent: false,
      headers: {
        // Go servers require a `Host` header, even on a Unix socket. With TLS, the certificate must have that name.
        ...(tls === undefined || 'socketPath' in target ? { host: 'docker' } : {}),
        ...(content === undefined ? {} : { 'content-type': 'application/json' }),
        ...(archive === undefined ? {} : { 'content-type': 'application/x-tar' }),
        ...call.headers,
      },
      body: archive ?? content,
      tls: this.#tls(),
    };
    const scope = new AbortScope({ ...this.#deadline(call, timeoutMs), signals: [signal] });
    try {
      const answer = await openHttpRequest({ ...request, signal: scope.signal });
      // The caller's signal still ends the body.
      scope.clearDeadline();
      answer.socket.once('close', () => scope.release());
      return answer;
    } catch (error) {
      scope.release();
      throw this.#failure(error, signal);
    }
  }

  #tls(): HttpRequest['tls'] {
    const { text, tls } = this.#endpoint;
    if (tls === undefined) return undefined;
    try {
      const options = clientTls(tls);
      return { ...options, secureContext: options.secureContext ?? createSecureContext(options) };
    } catch (error) {
      throw invalidEndpoint(text, `cannot use the TLS certificate and key: ${errorMessage(error)}`);
    }
  }

  async #readText(answer: IncomingMessage, deadline: Deadline): Promise<string> {
    const isError = (answer.statusCode ?? 0) >= 400;
    const maxBytes = isError ? MAX_ERROR_BYTES : MAX_JSON_BYTES;
    try {
      return (await raceDeadline(deadline, () => readBody(answer, maxBytes, { truncate: isError }))).toString();
    } catch (error) {
      answer.destroy();
      throw this.#failure(error);
    }
  }

  #deadline({ method = 'GET', path }: EngineCall, timeoutMs: number): Deadline {
    const call = `${method} ${path}`;
    const reason = (): Error =>
      containersError({ code: 'ENGINE_TIMEOUT', call }, `the engine did not respond in time: ${call}`);
    return { clock: this.#clock, timeoutMs, reason };
  }

  #failure(error: unknown, signal?: AbortSignal): unknown {
    if (signal?.aborted === true) return signal.reason;
    if (isSteppeError(error, 'ENGINE_TIMEOUT')) return error;
    const { text } = this.#endpoint;
    const message = `Cannot connect to the Docker daemon at ${text}: ${connectionProblem(error)}`;
    return containersError({ code: 'ENGINE_UNREACHABLE', endpoint: text }, message, error);
  }
}
