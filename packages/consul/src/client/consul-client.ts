import type { ConsulApi, TaskApiReply } from '@steppe/client';
import { consulUrl, type ConsulSettings } from '@steppe/config/internal';
import { decodeJson } from '@steppe/domain/decoding/internal';
import type { Clock, Logger, Timer } from '@steppe/runtime';
import { httpRequest } from '@steppe/runtime/http/internal';
import { readClientTls } from '@steppe/runtime/tls/internal';
import { errorMessage } from '@steppe/values';
import * as v from 'valibot';

/** Consul waits at most ten minutes for changes. */
const MAX_WAIT_MS = 11 * 60_000;
const MAX_REPLY_BYTES = 64 * 2 ** 20;
/** How long a stopping agent waits for the next response. */
const CLOSING_MS = 1_000;
/** The same if the last request has failed, or none has been answered yet. */
const CLOSING_SILENT_MS = 250;
const CLOSING_STEP_MS = 50;
/** How long it is assumed that Consul still has no ACLs. */
const NO_ACLS_MS = 60_000;
const CONNECTION_LIMIT = "this address may have more connections than Consul's limits.http_max_conns_per_client allows";

const DECISIONS = v.array(v.object({ Allow: v.boolean() }));

type FindDenied = NonNullable<ConsulApi['findDenied']>;

interface Call {
  readonly method: 'GET' | 'POST' | 'PUT';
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
  readonly #closed = new AbortController();
  readonly #logger: Logger | undefined;
  #hasWarnedOfToken = false;
  #noAclsUntilMs = Number.NEGATIVE_INFINITY;
  #isResponding = false;
  #closeTimer: Timer | undefined;

  constructor(settings: ConsulSettings, { clock, logger }: { readonly clock: Clock; readonly logger?: Logger }) {
    const url = consulUrl(settings);
    if (url === undefined) throw new Error('the address of Consul is not valid');
    this.#settings = settings;
    this.#url = url;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Returns the body of a GET request. Rejects if Consul is unreachable, or responds with a status other than 200. */
  async read(path: string): Promise<unknown> {
    const body = await this.#ask({ method: 'GET', path });
    return decodeJson(v.unknown(), body, { subject: `Consul's response to GET ${path}` });
  }

  /** Sends a PUT request. Rejects as {@link ConsulClient.read}. */
  async write(path: string, body?: object): Promise<void> {
    await this.#ask({ method: 'PUT', path, ...(body !== undefined && { body }) });
  }

  /** Sends a request that may be a blocking query, with the caller's token instead of the agent's. */
  async get(
    url: string,
    { signal, token }: { readonly token: string | undefined; readonly signal: AbortSignal },
  ): Promise<TaskApiReply> {
    if (token === undefined && this.token !== undefined && !this.#hasWarnedOfToken) {
      this.#hasWarnedOfToken = true;
      this.#logger?.warn(
        'templates read Consul without consul.token; client.template.use_client_consul_token gives it to all jobs',
      );
    }
    const reply = await this.#send({ method: 'GET', path: url, token, signal, timeoutMs: MAX_WAIT_MS });
    // The text of an error ends up in a task event.
    return reply.status === 200 ? reply : { ...reply, body: this.#reasonOf(reply.body) };
  }

  /** Asks the endpoint of Consul's web UI, because no other tells a token its own permissions. */
  async findDenied(...[resources, options]: Parameters<FindDenied>): ReturnType<FindDenied> {
    if (this.#clock.monotonic() < this.#noAclsUntilMs) return undefined;
    const path = '/v1/internal/acl/authorize';
    const body = resources.map(({ kind, name }) => ({ Resource: kind, Segment: name, Access: 'read' }));
    const reply = await this.#send({ ...options, method: 'POST', path, body, timeoutMs: this.#settings.timeoutMs });
    if (reply.status === 401) this.#noAclsUntilMs = this.#clock.monotonic() + NO_ACLS_MS;
    if (reply.status !== 200) return undefined;
    const decisions = decodeJson(DECISIONS, reply.body, { subject: `Consul's response to POST ${path}` });
    return resources.filter((_, n) => decisions[n]?.Allow === false);
  }

  /** The token of the agent; `undefined` if it has none. */
  get token(): string | undefined {
    return this.#settings.token.reveal() || undefined;
  }

  /** Waits for the last requests of a stopping agent while Consul keeps responding. All others fail. */
  async closeAfter(work: Promise<unknown>): Promise<void> {
    this.#closeSoon();
    try {
      await work;
    } finally {
      this.#close();
    }
  }

  #closeSoon(): void {
    this.#closeTimer?.cancel();
    let leftMs = this.#isResponding ? CLOSING_MS : CLOSING_SILENT_MS;
    // In steps, so that a stall of this process does not use up the time before a request has been sent.
    this.#closeTimer = this.#clock.setTicker(CLOSING_STEP_MS, () => {
      leftMs -= CLOSING_STEP_MS;
      if (leftMs <= 0) this.#close();
    });
  }

  #close(): void {
    this.#closeTimer?.cancel();
    this.#closeTimer = undefined;
    this.#closed.abort(new Error('the agent is stopping'));
  }

  async #ask(call: Pick<Call, 'method' | 'path' | 'body'>): Promise<string> {
    const { status, body } = await this.#send({ ...call, token: this.token, timeoutMs: this.#settings.timeoutMs });
    if (status === 200) return body;
    throw new Error(`Consul responded to ${call.method} ${call.path} with status ${status}: ${this.#reasonOf(body)}`);
  }

  async #send({ method, path, body, token, timeoutMs, signal }: Call): Promise<TaskApiReply> {
    if (this.#closed.signal.aborted)
      throw new Error('the connection to Consul is closed, because the agent is stopping');
    const request = {
      method,
      path,
      body: body === undefined ? undefined : JSON.stringify(body),
      headers: {
        ...(token !== undefined && { 'X-Consul-Token': token }),
        ...(body !== undefined && { 'Content-Type': 'application/json' }),
      },
      ...(!this.#settings.auth.isEmpty && { auth: this.#settings.auth.reveal() }),
    };
    const limits = {
      clock: this.#clock,
      timeoutMs,
      reason: () => new Error('it took too long'),
      signals: [signal, this.#closed.signal],
      maxBytes: MAX_REPLY_BYTES,
    };
    const { hostname, pathname, port, protocol } = this.#url;
    const target =
      protocol === 'unix:' ? { socketPath: pathname } : { host: hostname.replace(/^\[(.*)\]$/, '$1'), port };
    try {
      const tls =
        protocol === 'https:'
          ? await readClientTls('consul', { ...this.#settings, verify: this.#settings.verifySsl })
          : undefined;
      const reply = await httpRequest({ ...target, ...request, tls }, limits);
      this.#isResponding = true;
      if (this.#closeTimer !== undefined) this.#closeSoon();
      return {
        status: reply.status,
        index: Number(reply.headers['x-consul-index']) || 0,
        body: reply.status === 429 ? `${reply.body.toString().trim()} (${CONNECTION_LIMIT})` : reply.body.toString(),
        isFiltered: reply.headers['x-consul-results-filtered-by-acls'] === 'true',
      };
    } catch (error) {
      signal?.throwIfAborted();
      this.#isResponding = false;
      const reason = this.#withoutSecrets(errorMessage(error));
      // Consul 1.7 closes excess connections without a response.
      const isReset = error instanceof Object && 'code' in error && error.code === 'ECONNRESET';
      const hint = isReset ? ` (${CONNECTION_LIMIT})` : '';
      throw new Error(`Consul did not respond to ${method} ${path}: ${reason}${hint}`, { cause: error });
    }
  }

  #reasonOf(body: string): string {
    return this.#withoutSecrets(body.trim()).slice(0, 500);
  }

  #withoutSecrets(text: string): string {
    const secrets = [this.#settings.token, this.#settings.auth].filter(({ isEmpty }) => !isEmpty);
    return secrets.reduce((clean, secret) => clean.replaceAll(secret.reveal(), '[redacted]'), text);
  }
}
