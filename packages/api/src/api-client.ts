import { closing } from './closing.js';
import { ConnectionFailed, parseResponse, UnexpectedResponse } from './errors.js';
import { fetchTransport } from './fetch-transport.js';
import { readJsonValues } from './json-values.js';
import type { CSIVolumeListStub, HostData, HostDataResponse } from './generated/paths.js';
import type {
  BodyAt,
  Given,
  InputAt,
  ItemAt,
  ParametersAt,
  PathFor,
  ReplyAt,
  StreamAt,
  WithoutTarget,
  WithTarget,
} from './operation-types.js';
import type { Page } from './page.js';
import { requestPath, type RequestParameters } from './request-path.js';
import { withRetries } from './retry.js';
import type { ApiRequest, ApiResponse, MessageSocket, RequestContent, Transport } from './transport.js';
import { watchValue, type WatchOptions } from './watch.js';

export interface ApiClientOptions {
  /** URL of the agent. Default: the origin of the page, or `http://127.0.0.1:4646`. */
  readonly address?: string | undefined;
  /** Secret ID of the ACL token. A function is called for each request, so that a user can sign in later. */
  readonly token?: string | (() => string | undefined) | undefined;
  /** Region and namespace of requests that do not name one. */
  readonly region?: string | undefined;
  readonly namespace?: string | undefined;
  /**
   * Maximum number of retries after a transient failure, such as a leader election. Writes are only retried
   * if the agent has certainly not handled them. Default: 3.
   */
  readonly retries?: number | undefined;
  /** Sends the requests. Default: `fetch`, to the address. */
  readonly transport?: Transport | undefined;
}

export interface RequestOptions {
  /** Aborts the request; reading its body then fails. */
  readonly signal?: AbortSignal | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

export interface SendOptions extends RequestOptions {
  readonly body?: RequestContent | undefined;
}

/** The arguments of a method that writes. */
interface Written {
  readonly parameters: RequestParameters | undefined;
  readonly body: unknown;
  readonly options: RequestOptions | undefined;
}

const DEFAULT_RETRIES = 3;
const DEFAULT_PAGE_SIZE = 100;
/** Characters that are valid in a header without encoding. */
const TOKEN = /^[\x21-\x7e]*$/;

// oxlint-disable-next-line typescript/no-unsafe-declaration-merging -- the static block defines the member
export interface ApiClient {
  /** The namespace of requests that name none. */
  readonly namespace: string;
}

/**
 * Client for the HTTP API of agents. Paths are written as in the OpenAPI document, such as `/v1/job/{id}`; the other
 * parameters become the query. Unsuccessful responses throw {@link UnexpectedResponse}, lost connections
 * {@link ConnectionFailed}.
 */
export class ApiClient {
  readonly #options: ApiClientOptions;
  readonly #transport: Transport;

  static {
    // A subclass may have its own `namespace`. An accessor in the class body would keep it from declaring or assigning
    // one.
    Object.defineProperty(this.prototype, 'namespace', {
      configurable: true,
      get(this: ApiClient): string {
        return this.#options.namespace || 'default';
      },
      set(this: ApiClient, value: unknown): void {
        Object.defineProperty(this, 'namespace', { value, configurable: true, enumerable: true, writable: true });
      },
    });
  }

  constructor(options: ApiClientOptions = {}) {
    this.#options = options;
    this.#transport = options.transport ?? fetchTransport(options.address);
  }

  /** Whether requests carry an ACL token. */
  get hasToken(): boolean {
    return this.#token() !== '';
  }

  /** Parameters for looking up a unique id: all namespaces, unless the client has one of its own. */
  get anyNamespace(): { readonly namespace?: string } {
    return (this.#options.namespace ?? '') === '' ? { namespace: '*' } : {};
  }

  /** Reads the facts about the machine of a named agent. The name must not be empty. */
  get(
    path: '/v1/agent/host',
    parameters: WithTarget<ParametersAt<'get', '/v1/agent/host'>>,
    options?: RequestOptions,
  ): Promise<HostDataResponse>;
  /** Reads the facts about the machine of the receiving agent. */
  get(
    path: '/v1/agent/host',
    parameters?: WithoutTarget<ParametersAt<'get', '/v1/agent/host'>>,
    options?: RequestOptions,
  ): Promise<HostData>;
  /** Lists CSI volumes. */
  get(
    path: '/v1/volumes',
    parameters: ParametersAt<'get', '/v1/volumes?type=csi'> & { readonly type: 'csi' },
    options?: RequestOptions,
  ): Promise<readonly CSIVolumeListStub[]>;
  /** Reads a JSON value. */
  get<P extends PathFor<'get'>>(
    path: P,
    ...[parameters, options]: Given<ParametersAt<'get', P>, [options?: RequestOptions]>
  ): Promise<ReplyAt<'get', P>>;
  async get(path: string, parameters?: object, options?: RequestOptions): Promise<unknown> {
    return (await this.#read(path, parameters as RequestParameters, options)).value;
  }

  /** Reads a JSON value with its index, or one page of a list. */
  page<P extends PathFor<'get'>>(
    path: P,
    ...[parameters, options]: Given<ParametersAt<'get', P>, [options?: RequestOptions]>
  ): Promise<Page<ReplyAt<'get', P>>> {
    return this.#read(path, parameters as RequestParameters, options);
  }

  /** Reads a list page by page and yields its items. `per_page` sets the size of the pages. */
  async *each<P extends PathFor<'get'>>(
    path: P,
    ...[parameters, options]: Given<ParametersAt<'get', P>, [options?: RequestOptions]>
  ): AsyncGenerator<ItemAt<P>, void, undefined> {
    let next: RequestParameters = { per_page: DEFAULT_PAGE_SIZE, ...(parameters as RequestParameters) };
    const seen = new Set<string>();
    for (;;) {
      const { value, nextToken } = await this.#read<readonly ItemAt<P>[] | null>(path, next, options);
      if (value !== null && !Array.isArray(value)) throw new Error(`${path} does not return a list`);
      yield* value ?? [];
      if (nextToken === undefined) return;
      // Nomad's pages can form a cycle, because it compares their tokens as text.
      if (seen.has(nextToken)) throw new Error(`${path} repeats a page; request the list with per_page 0`);
      seen.add(nextToken);
      next = { ...next, next_token: nextToken };
    }
  }

  /**
   * Yields a value now and after each change, without polling. Ends only with an error: that of the aborted signal, or a
   * permanent failure.
   */
  watch<P extends PathFor<'get'>>(
    path: P,
    ...[parameters, options = {}]: Given<ParametersAt<'get', P>, [options?: WatchOptions & RequestOptions]>
  ): AsyncGenerator<ReplyAt<'get', P>, never, undefined> {
    return watchValue(
      (more) => this.#read<ReplyAt<'get', P>>(path, { ...(parameters as RequestParameters), ...more }, options),
      options,
    );
  }

  /** Yields the values of a stream, such as events or frames of a log, until it ends or the loop does. */
  async *stream<P extends PathFor<'get'>>(
    path: P,
    ...[parameters, options]: Given<ParametersAt<'get', P>, [options?: RequestOptions]>
  ): AsyncGenerator<StreamAt<P>, void, undefined> {
    const { body } = await this.send('GET', requestPath(path, (parameters ?? {}) as RequestParameters), options);
    yield* readJsonValues(body) as AsyncGenerator<StreamAt<P>>;
  }

  /** Writes a value. @returns the JSON reply, or `undefined` if it is empty */
  put<P extends PathFor<'put'>>(
    path: P,
    ...[parameters, body, options]: Given<ParametersAt<'put', P>, [body?: BodyAt<'put', P>, options?: RequestOptions]>
  ): Promise<ReplyAt<'put', P>> {
    return this.#write('PUT', path, { parameters: parameters as RequestParameters, body, options });
  }

  /** Same as {@link put}, for the routes that accept only `POST`. */
  post<P extends PathFor<'post'>>(
    path: P,
    ...[parameters, body, options]: Given<ParametersAt<'post', P>, [body?: BodyAt<'post', P>, options?: RequestOptions]>
  ): Promise<ReplyAt<'post', P>> {
    return this.#write('POST', path, { parameters: parameters as RequestParameters, body, options });
  }

  /** Deletes an object. @returns the JSON reply, or `undefined` if it is empty */
  delete<P extends PathFor<'delete'>>(
    path: P,
    ...[parameters, body, options]: Given<
      ParametersAt<'delete', P>,
      [body?: BodyAt<'delete', P>, options?: RequestOptions]
    >
  ): Promise<ReplyAt<'delete', P>> {
    return this.#write('DELETE', path, { parameters: parameters as RequestParameters, body, options });
  }

  /** Reads content that is not JSON or that may be large, such as a file, a profile or a snapshot. */
  download(path: string, parameters: RequestParameters = {}, options: RequestOptions = {}): Promise<ApiResponse> {
    return this.send('GET', requestPath(path, parameters), options);
  }

  /** Writes content that is not JSON, such as a snapshot. */
  async upload(
    path: string,
    parameters: RequestParameters,
    body: RequestContent,
    options: RequestOptions = {},
  ): Promise<void> {
    await readText(await this.send('PUT', requestPath(path, parameters), { ...options, body }));
  }

  /** Opens a WebSocket, for commands in running tasks. */
  socket<P extends PathFor<'get'>>(
    path: P,
    ...[parameters, options = {}]: Given<ParametersAt<'get', P>, [options?: RequestOptions]>
  ): Promise<MessageSocket<InputAt<P>, StreamAt<P>>> {
    const request = this.#request('GET', requestPath(path, (parameters ?? {}) as RequestParameters), options);
    return this.#transport.open(request) as Promise<MessageSocket<InputAt<P>, StreamAt<P>>>;
  }

  /** Sends any request. @param path - with its query */
  async send(method: string, path: string, options: SendOptions = {}): Promise<ApiResponse> {
    const request = this.#request(method, path, options);
    return withRetries(request, this.#options.retries ?? DEFAULT_RETRIES, async () => {
      const { status, header, body } = await this.#transport.send(request);
      const whole = closing(readWholeBody(body, request.signal), () =>
        (body as Partial<AsyncIterator<Uint8Array>>).return?.(),
      );
      const response = { status, header, body: whole };
      if (response.status >= 200 && response.status < 300) return response;
      throw new UnexpectedResponse(response, await readText(response));
    });
  }

  #token(): string {
    const { token } = this.#options;
    return (typeof token === 'function' ? token() : token) ?? '';
  }

  async #read<T>(path: string, parameters: RequestParameters = {}, options: RequestOptions = {}): Promise<Page<T>> {
    const response = await this.send('GET', requestPath(path, parameters), options);
    const nextToken = response.header('x-nomad-nexttoken') ?? '';
    const index = response.header('x-nomad-index') ?? '';
    return {
      value: parseResponse(await readText(response)) as T,
      ...(nextToken === '' ? {} : { nextToken }),
      ...(index === '' ? {} : { index: Number(index) }),
    };
  }

  async #write<T>(method: string, path: string, { parameters = {}, body, options = {} }: Written): Promise<T> {
    const content = body === undefined ? {} : { body: JSON.stringify(body, plainNumber) };
    const text = await readText(await this.send(method, requestPath(path, parameters), { ...options, ...content }));
    return (text === '' ? undefined : parseResponse(text)) as T;
  }

  #request(method: string, path: string, { headers = {}, body, signal }: SendOptions): ApiRequest {
    const token = this.#token();
    // Otherwise the path would be appended to the host name.
    if (!path.startsWith('/')) throw new Error(`a path must begin with a slash, got '${path}'`);
    if (!TOKEN.test(token)) throw new Error('the token contains a space, a line end or another invalid character');
    return {
      method,
      path: this.#withDefaults(path),
      headers: { ...headers, ...(token === '' ? {} : { 'X-Nomad-Token': token }) },
      ...(body === undefined ? {} : { body }),
      ...(signal === undefined ? {} : { signal }),
    };
  }

  /** Adds the region and namespace of the client to a path that has none. */
  #withDefaults(path: string): string {
    const query = new URLSearchParams(path.split('?')[1]);
    const missing = (['region', 'namespace'] as const).filter(
      (name) => !query.has(name) && (this.#options[name] ?? '') !== '',
    );
    return requestPath(path, Object.fromEntries(missing.map((name) => [name, this.#options[name]])));
  }
}

/** Times in nanoseconds may be larger than what JSON can write exactly. */
const plainNumber = (_: string, value: unknown): unknown => (typeof value === 'bigint' ? Number(value) : value);

/** Throws {@link ConnectionFailed} if the connection is lost before the end of the body. */
async function* readWholeBody(body: ApiResponse['body'], signal: AbortSignal | undefined): AsyncGenerator<Uint8Array> {
  try {
    yield* body;
  } catch (error) {
    if (signal?.aborted === true) throw error;
    throw new ConnectionFailed(`the connection was lost: ${(error as Error).message}`, { cause: error });
  }
}

async function readText({ body }: Pick<ApiResponse, 'body'>): Promise<string> {
  const decoder = new TextDecoder();
  let text = '';
  for await (const chunk of body) text += decoder.decode(chunk, { stream: true });
  return text + decoder.decode();
}
