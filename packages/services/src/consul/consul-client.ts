import type { ConsulApi, TaskApiReply } from '@steppe/client';
import type { ConsulSettings } from '@steppe/config';
import { consulUrl } from '@steppe/config';
import { errorMessage } from '@steppe/domain';
import type { Clock } from '@steppe/runtime';
import { clientTls } from '@steppe/runtime/tls/internal';
import { readFile } from 'node:fs/promises';
import type { IncomingMessage, RequestOptions } from 'node:http';
import { request as httpRequest } from 'node:http';
import type { RequestOptions as TlsRequestOptions } from 'node:https';
import { request as httpsRequest } from 'node:https';

/** Consul waits at most ten minutes for changes. */
const MAX_WAIT_MS = 11 * 60_000;

interface Call {
  readonly method: 'GET' | 'PUT';
  /** With the query. */
  readonly path: string;
  readonly body?: object;
  readonly token: string | undefined;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

/** Sends requests to the Consul agent of the configuration. Errors never contain its token. */
export class ConsulClient implements ConsulApi {
  readonly #settings: ConsulSettings;
  readonly #url: URL;
  readonly #clock: Clock;

  constructor(settings: ConsulSettings, { clock }: { readonly clock: Clock }) {
    const url = consulUrl(settings);
    if (url === undefined) throw new Error('the address of Consul is not valid');
    this.#settings = settings;
    this.#url = url;
    this.#clock = clock;
  }

  /** Returns the body of a GET request. Rejects if Consul is unreachable, or responds with a status other than 200. */
  async read(path: string): Promise<unknown> {
    return JSON.parse(await this.#ask({ method: 'GET', path }));
  }

  /** Sends a PUT request. Rejects as {@link ConsulClient.read}. */
  async write(path: string, body?: object): Promise<void> {
    await this.#ask({ method: 'PUT', path, ...(body !== undefined && { body }) });
  }

  /** Sends a request that may be a blocking query, with the caller's token instead of the agent's. */
  get(
    url: string,
    { signal, token }: { readonly token: string | undefined; readonly signal: AbortSignal },
  ): Promise<TaskApiReply> {
    return this.#send({ method: 'GET', path: url, token, signal, timeoutMs: MAX_WAIT_MS });
  }

  /** The token of the agent; `undefined` if it has none. */
  get token(): string | undefined {
    return this.#settings.token.reveal() || undefined;
  }

  async #ask(call: Pick<Call, 'method' | 'path' | 'body'>): Promise<string> {
    const { status, body } = await this.#send({ ...call, token: this.token, timeoutMs: this.#settings.timeoutMs });
    if (status === 200) return body;
    const reason = this.#withoutSecrets(body.trim().slice(0, 500));
    throw new Error(`Consul responded to ${call.method} ${call.path} with status ${status}: ${reason}`);
  }

  async #send({ method, path, body, token, timeoutMs, signal }: Call): Promise<TaskApiReply> {
    const late = new AbortController();
    const timer = this.#clock.setTimer(timeoutMs, () => late.abort(new Error('it took too long')));
    const content = body === undefined ? undefined : JSON.stringify(body);
    const options = {
      method,
      path,
      signal: signal === undefined ? late.signal : AbortSignal.any([signal, late.signal]),
      headers: {
        ...(token !== undefined && { 'X-Consul-Token': token }),
        ...(content !== undefined && {
          'Content-Type': 'application/json',
          'Content-Length': `${Buffer.byteLength(content)}`,
        }),
      },
      ...(!this.#settings.auth.isEmpty && { auth: this.#settings.auth.reveal() }),
    };
    try {
      const answer = await this.#responseTo(options, content);
      const chunks: Buffer[] = [];
      for await (const chunk of answer as AsyncIterable<Buffer>) chunks.push(chunk);
      return {
        status: answer.statusCode ?? 0,
        index: Number(answer.headers['x-consul-index'] ?? 0),
        body: Buffer.concat(chunks).toString('utf8'),
      };
    } catch (error) {
      signal?.throwIfAborted();
      const reason = late.signal.aborted ? 'it took too long' : this.#withoutSecrets(errorMessage(error));
      throw new Error(`Consul did not respond to ${method} ${path}: ${reason}`, { cause: error });
    } finally {
      timer.cancel();
    }
  }

  async #responseTo(options: RequestOptions, content: string | undefined): Promise<IncomingMessage> {
    const { hostname, pathname, port, protocol } = this.#url;
    const target =
      protocol === 'unix:' ? { socketPath: pathname } : { host: hostname.replace(/^\[(.*)\]$/, '$1'), port };
    const tls = protocol === 'https:' ? await this.#tls() : undefined;
    return new Promise((resolve, reject) => {
      const request =
        tls === undefined
          ? httpRequest({ ...target, ...options }, resolve)
          : httpsRequest({ ...target, ...options, ...tls }, resolve);
      request.on('error', reject);
      request.end(content);
    });
  }

  /** Reads the files for each connection, because certificates are rotated. */
  async #tls(): Promise<TlsRequestOptions> {
    const { caFile, certFile, keyFile, verifySsl } = this.#settings;
    const [ca, cert, key] = await Promise.all(
      [caFile, certFile, keyFile].map(async (file) => (file === '' ? undefined : readFile(file))),
    );
    return clientTls({ ca, cert, key, verify: verifySsl });
  }

  #withoutSecrets(text: string): string {
    const secrets = [this.#settings.token, this.#settings.auth].filter(({ isEmpty }) => !isEmpty);
    return secrets.reduce((clean, secret) => clean.replaceAll(secret.reveal(), '[redacted]'), text);
  }
}
