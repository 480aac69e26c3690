import { Backoff, sleep, type Clock, type Logger, type Metrics } from '@steppe/runtime';
import { GrpcConnection, GrpcError, GrpcStatus, unavailable } from '@steppe/runtime/grpc/internal';
import { errorMessage, type Secret } from '@steppe/values';
import { stateError } from '../../errors.js';
import { STATE_METRICS } from '../../metrics.js';
import { AUTHENTICATE, GRANT, KEEP_ALIVE, RANGE, REVOKE, TXN, type EtcdCall } from './etcd-calls.js';
import { EtcdWatch, type WatchHandlers } from './etcd-watch.js';
import { openSocket, type ClientTls, type ProxyEnvironment } from './grpc/open-socket.js';
import type {
  LeaseReply,
  RangeRequest,
  RangeResponse,
  TxnRequest,
  TxnResponse,
  WatchCreateRequest,
} from './wire/etcd-messages.js';

export interface EtcdClientOptions {
  /**
   * etcd's members, at least one: `host:port`, IPv6 in brackets, or `unix:` and the path of a socket. A function is called
   * for each attempt, if the members can change.
   */
  readonly addresses: readonly string[] | (() => readonly string[]);
  /** Whether the first address is nearer than the others, so that the engine returns to it after a failover. */
  readonly prefersFirst?: boolean;
  /**
   * PEM strings; absent for unencrypted connections. A function is called for each connection, so that renewed
   * certificates are used.
   */
  readonly tls?: ClientTls | (() => ClientTls);
  readonly user?: { readonly name: string; readonly password: Secret };
  /**
   * Idle timeout before a call fails over to the next member, in milliseconds; default 1000. Without it, a member that
   * forwards to a dead etcd leader would stall the call much longer. A transfer that makes progress never times out.
   */
  readonly attemptTimeoutMs?: number;
  /** Where `https_proxy` and `no_proxy` are looked up; default: the environment of the process. */
  readonly environment?: ProxyEnvironment;
  /** HTTP/2 stream id after which a connection is replaced; default 2^30. Stream ids run out at 2^31. */
  readonly lastStreamId?: number;
}

export interface CallOptions {
  /** Timeout for all attempts together, in milliseconds; default 5000. It restarts whenever part of the reply arrives. */
  readonly timeoutMs?: number;
  /** Default: any number within the timeout. */
  readonly maxAttempts?: number;
  /** Idle timeout for slow calls; defaults to `attemptTimeoutMs`. */
  readonly idleTimeoutMs?: number;
}

export interface EtcdClientDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** A revision that the cluster is known to have reached. Watches leave a member that stays behind it. */
  readonly reached?: () => number;
}

/** Status codes after which another attempt may succeed. */
const RETRYABLE: ReadonlySet<number> = new Set([
  GrpcStatus.cancelled,
  GrpcStatus.unknown,
  GrpcStatus.deadlineExceeded,
  GrpcStatus.internal,
  GrpcStatus.unavailable,
]);
/** etcd's errors for a token from before the users were changed, and for a missing token once users are required. */
const STALE_TOKEN = /revision of auth store is old|invalid auth token|user name is empty/;
/** etcd's error for a request that a learner does not serve. */
const LEARNER = /not supported for learner/;
/** etcd's error while authentication is disabled. */
const NO_USERS = /authentication is not enabled/;
/** etcd's error for a user without the needed role. Some maintenance calls send it with the status `unknown`. */
const DENIED = /(?:etcdserver|auth): permission denied/;
/** Maximum number of token refreshes per call. */
const MAX_NEW_TOKENS = 2;
/** Delays between failbacks. They never shrink, so that a member that answers reads but stalls writes costs little. */
const FAILBACK = { baseMs: 1_000, maxMs: 300_000 };

/**
 * Client for the part of etcd's API that Steppe uses. It fails over from member to member until one responds. A call
 * may therefore be executed more than once, and attempts may be reordered, so callers must make their writes
 * idempotent.
 * @throws STATE_ENGINE_UNAVAILABLE if no member responds in time; STATE_STORAGE_FAILED if etcd rejects the call, with
 * its error as the cause
 */
export class EtcdClient {
  readonly #options: EtcdClientOptions;
  readonly #deps: EtcdClientDeps;
  /** By address, including connections that are being opened. */
  readonly #connections = new Map<string, Promise<GrpcConnection>>();
  readonly #watches = new Set<EtcdWatch>();
  /** Index of the address that is tried first. */
  #current = 0;
  readonly #failbacks = new Backoff(FAILBACK);
  #failbackAtMs = Number.NEGATIVE_INFINITY;
  #token: Promise<string | undefined> | undefined;
  #isClosed = false;

  constructor(options: EtcdClientOptions, deps: EtcdClientDeps) {
    if (typeof options.addresses !== 'function' && options.addresses.length === 0) {
      throw new RangeError('etcd needs at least one address');
    }
    this.#options = options;
    this.#deps = deps;
  }

  /** Whether the only member is on this machine. There is then none to fail over to, and its socket closes with it. */
  get isAlone(): boolean {
    const addresses = this.#addresses;
    return this.#options.prefersFirst === true && addresses.length === 1 && addresses[0]?.startsWith('unix:') === true;
  }

  range(request: Partial<RangeRequest>, options?: CallOptions): Promise<RangeResponse> {
    return this.#retry(RANGE, request, options).then(({ reply }) => reply);
  }

  /** @returns also the number of attempts: after more than one, an earlier attempt may have been executed */
  async txn(request: TxnRequest, options?: CallOptions): Promise<TxnResponse & { readonly attempts: number }> {
    const { reply, attempts } = await this.#retry(TXN, request, options);
    return { ...reply, attempts };
  }

  grantLease(ttl: number, options?: CallOptions): Promise<LeaseReply> {
    return this.#retry(GRANT, { ttl }, options).then(({ reply }) => reply);
  }

  keepLeaseAlive(id: bigint, options?: CallOptions): Promise<LeaseReply> {
    return this.#retry(KEEP_ALIVE, { id }, options).then(({ reply }) => reply);
  }

  async revokeLease(id: bigint, options?: CallOptions): Promise<void> {
    await this.#retry(REVOKE, { id }, options);
  }

  /** Calls any other method, on the first member that responds. */
  async ask<Request extends object, Reply extends object>(
    what: EtcdCall<Request, Reply>,
    request: Partial<Request>,
    options?: CallOptions,
  ): Promise<Reply> {
    return (await this.#retry(what, request, options)).reply;
  }

  /**
   * Calls a method once on every member, one after another.
   * @param idleTimeoutMs - how long a member may take to respond
   * @throws GrpcError of the first member that does not respond or refuses
   */
  async askEach<Request extends object, Reply extends object>(
    what: EtcdCall<Request, Reply>,
    request: Partial<Request>,
    { idleTimeoutMs }: { readonly idleTimeoutMs: number },
  ): Promise<readonly Reply[]> {
    const replies: Reply[] = [];
    for (const address of this.#addresses) replies.push(await this.askAt(address, what, request, { idleTimeoutMs }));
    return replies;
  }

  /** Calls a method once on one member. @throws GrpcError */
  async askAt<Request extends object, Reply extends object>(
    address: string,
    what: EtcdCall<Request, Reply>,
    request: Partial<Request>,
    { idleTimeoutMs = this.#attemptMs }: { readonly idleTimeoutMs?: number } = {},
  ): Promise<Reply> {
    return what.reply.decode(await this.#attempt(address, what.path, what.request.encode(request), { idleTimeoutMs }));
  }

  /**
   * Watches keys on the current member until that member stops responding. Later calls then start with the next member.
   * Returns a function that stops the watch.
   */
  watch(request: Partial<WatchCreateRequest>, handlers: WatchHandlers): () => void {
    const address = this.#address();
    const watch = new EtcdWatch(request, {
      clock: this.#deps.clock,
      reached: this.#deps.reached,
      isAlone: () => this.isAlone,
      connect: async () => {
        const connection = await this.#connect(address, this.#attemptMs);
        return { connection, headers: await this.#buildHeaders(connection, this.#attemptMs) };
      },
      handlers: {
        onResponse: (response) => handlers.onResponse(response),
        onEnd: (error) => {
          this.#watches.delete(watch);
          this.#failOver(address);
          // The token may have become invalid, and requesting a new one is cheap.
          this.#token = undefined;
          handlers.onEnd(error);
        },
      },
    });
    this.#watches.add(watch);
    return () => {
      watch.stop();
      this.#watches.delete(watch);
    };
  }

  /**
   * After a failover, returns to the preferred member if it answers a linearizable read. Never rejects.
   * @returns whether it did; watches stay on their members until they are restarted
   */
  async failBack(key: string): Promise<boolean> {
    const nowMs = this.#deps.clock.monotonic();
    if (this.#options.prefersFirst !== true || this.#current === 0 || nowMs < this.#failbackAtMs) return false;
    this.#failbackAtMs = nowMs + this.#failbacks.next();
    try {
      await this.askAt(this.#addresses[0] as string, RANGE, { key, keysOnly: true });
    } catch {
      // The member is still down, behind or a learner.
      return false;
    }
    this.#current = 0;
    return true;
  }

  close(): void {
    this.#isClosed = true;
    for (const watch of this.#watches) watch.stop();
    this.#watches.clear();
    for (const opening of this.#connections.values()) {
      opening.then(
        (connection) => connection.close(),
        () => undefined,
      );
    }
    this.#connections.clear();
  }

  async #retry<Request extends object, Reply extends object>(
    what: EtcdCall<Request, Reply>,
    request: Partial<Request>,
    { timeoutMs = 5_000, maxAttempts = Number.POSITIVE_INFINITY, idleTimeoutMs = this.#attemptMs }: CallOptions = {},
  ): Promise<{ readonly reply: Reply; readonly attempts: number }> {
    const { clock, metrics, logger } = this.#deps;
    const message = what.request.encode(request);
    let deadline = clock.monotonic() + timeoutMs;
    const onProgress = (): void => void (deadline = clock.monotonic() + timeoutMs);
    let lastError: unknown;
    let newTokens = 0;
    for (let attempts = 1; ; attempts += 1) {
      const leftMs = deadline - clock.monotonic();
      if (this.#isClosed) throw stateError({ code: 'STATE_CLOSED' }, 'the state is not open');
      if (leftMs <= 0 || attempts > maxAttempts) throw this.#unavailable(lastError);
      const address = this.#address();
      try {
        const limits = { idleTimeoutMs: Math.min(leftMs, idleTimeoutMs), onProgress };
        const bytes = await this.#attempt(address, what.path, message, limits);
        return { reply: what.reply.decode(bytes), attempts };
      } catch (thrown) {
        const error = unavailable(thrown);
        // The previous attempt's error is more informative than a timeout caused by the deadline.
        if (lastError === undefined || leftMs >= this.#attemptMs) lastError = error;
        if (this.#options.user !== undefined && newTokens < MAX_NEW_TOKENS && isStaleToken(error)) {
          newTokens += 1;
          this.#token = undefined;
        } else if (isRetryable(error)) this.#failOver(address);
        else throw stateError({ code: 'STATE_STORAGE_FAILED' }, `etcd refused: ${error.message}`, error);
        metrics.incrCounter(STATE_METRICS.etcdRetries, 1, { code: `${error.code}` });
        logger.debug('retrying etcd call', { address, call: what.path, error: error.message });
        // Back off once every member has been tried.
        if (attempts % this.#addresses.length === 0) await sleep(clock, Math.min(50, Math.max(0, leftMs)));
      }
    }
  }

  /** @throws GrpcError */
  async #attempt(
    address: string,
    path: string,
    message: Buffer,
    {
      idleTimeoutMs,
      onProgress = () => undefined,
    }: { readonly idleTimeoutMs: number; readonly onProgress?: () => void },
  ): Promise<Buffer> {
    const connectMs = Math.min(idleTimeoutMs, this.#attemptMs);
    const connection = await this.#connect(address, connectMs);
    const headers = await this.#buildHeaders(connection, connectMs);
    return connection.ask({ path, headers, idleTimeoutMs }, message, onProgress);
  }

  get #attemptMs(): number {
    return this.#options.attemptTimeoutMs ?? 1_000;
  }

  async #buildHeaders(connection: GrpcConnection, idleTimeoutMs: number): Promise<Readonly<Record<string, string>>> {
    const token = await this.#ensureAuthenticated(connection, idleTimeoutMs);
    return token === undefined ? {} : { token };
  }

  #ensureAuthenticated(connection: GrpcConnection, idleTimeoutMs: number): Promise<string | undefined> {
    const { user } = this.#options;
    if (user === undefined) return Promise.resolve(undefined);
    if (this.#token === undefined) {
      const { path, request, reply } = AUTHENTICATE;
      const message = request.encode({ name: user.name, password: user.password.reveal() });
      const token = connection
        .ask({ path, headers: {}, idleTimeoutMs }, message, () => undefined)
        .then(
          (bytes) => reply.decode(bytes).token,
          (error: unknown) => {
            if (NO_USERS.test(errorMessage(error))) return undefined;
            // Do not cache a failed request.
            if (this.#token === token) this.#token = undefined;
            throw error;
          },
        );
      this.#token = token;
    }
    return this.#token;
  }

  get #addresses(): readonly string[] {
    const { addresses } = this.#options;
    return typeof addresses === 'function' ? addresses() : addresses;
  }

  #address(): string {
    const addresses = this.#addresses;
    return addresses[this.#current % addresses.length] as string;
  }

  /** Fails over to the next member, unless another call has already done so. */
  #failOver(address: string): void {
    if (this.#address() === address) this.#current += 1;
  }

  /** Returns the shared connection to a member, or opens a new one. @throws GrpcError */
  async #connect(address: string, stepMs: number): Promise<GrpcConnection> {
    const known = this.#connections.get(address);
    if (known !== undefined) {
      const connection = await known;
      if (connection.isOpen) return connection;
      connection.retire();
      // Another call may have opened a new connection already.
      if (this.#connections.get(address) === known) this.#connections.delete(address);
      return this.#connect(address, stepMs);
    }
    const opening = this.#open(address, stepMs);
    this.#connections.set(address, opening);
    try {
      const connection = await opening;
      if (this.#isClosed) connection.close();
      return connection;
    } catch (error) {
      if (this.#connections.get(address) === opening) this.#connections.delete(address);
      throw error;
    }
  }

  async #open(address: string, stepMs: number): Promise<GrpcConnection> {
    const { tls, environment = process.env, lastStreamId = 2 ** 30 } = this.#options;
    const files = typeof tls === 'function' ? tls() : tls;
    const { clock } = this.#deps;
    const origin = `${files === undefined ? 'http' : 'https'}://${address.startsWith('unix:') ? 'localhost' : address}`;
    return openSocket({ address, tls: files, environment, stepMs }, clock).then(
      (socket) => new GrpcConnection(socket, { origin, lastStreamId }, clock),
    );
  }

  #unavailable(cause: unknown) {
    const addresses = this.#addresses.join(', ');
    return stateError(
      { code: 'STATE_ENGINE_UNAVAILABLE' },
      `etcd at ${addresses} is not responding: ${errorMessage(cause)}`,
      cause,
    );
  }
}

const isRetryable = ({ code, message }: GrpcError): boolean =>
  (RETRYABLE.has(code) && !DENIED.test(message)) || LEARNER.test(message);

/** Whether an error of {@link EtcdClient} says that the user lacks a role. */
export const isPermissionDenied = (error: unknown): boolean => DENIED.test(errorMessage(error));

const isStaleToken = ({ code, message }: GrpcError): boolean =>
  code === GrpcStatus.unauthenticated || STALE_TOKEN.test(message);

/** The gRPC status code behind an error of {@link EtcdClient}; `undefined` if there is none. */
export const grpcCodeOf = (error: unknown): number | undefined =>
  error instanceof Error && error.cause instanceof GrpcError ? error.cause.code : undefined;
