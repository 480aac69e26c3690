import {
  Backoff,
  type Clock,
  type Logger,
  type Metrics,
  type Phase,
  type Random,
  type Startable,
} from '@steppe/runtime';
import { peerTimers, raceDeadline } from '@steppe/runtime/internal';
import { X509Certificate } from 'node:crypto';
import { rpcError, type RpcError } from '../errors.js';
import type { RpcIdentity } from '../handshake/peer-identity.js';
import type { RpcSecurity, RpcTls } from '../handshake/security.js';
import type { RpcMethod, RpcStream } from '../method/rpc-method.js';
import { DEFAULT_SESSION_OPTIONS, type ResolvedSessionOptions, type RpcSessionOptions } from '../options.js';
import { CallMeter } from '../session/call-meter.js';
import { CallSession, type RpcCallOptions, type RpcStreamCallOptions } from '../session/call-session.js';
import { Dialler, type Connection, type DialOptions } from './dialler.js';

/**
 * Delays after failed dials to one address, in milliseconds. They are short, so that a recovered server is soon used
 * again.
 */
const RETRY = { baseMs: 100, maxMs: 3_000 };
/** Default timeout of a unary call, in milliseconds. */
export const DEFAULT_TIMEOUT_MS = 10_000;
export const DEFAULT_DIAL_TIMEOUT_MS = 10_000;

export interface RpcClientOptions extends RpcSessionOptions {
  /** Default timeout of a unary call, in milliseconds. Default: 10,000. */
  readonly defaultTimeoutMs?: number;
  /** Timeout for connecting and authenticating, in milliseconds. Default: 10,000. Nomad's `rpc.dial_timeout`. */
  readonly dialTimeoutMs?: number;
  /**
   * Called when an address refuses a connection, as closed ports do. Must not reject.
   * @returns true to dial once more, or the known reason for the refusal, which is added to the error
   */
  readonly onRefused?: (address: string) => Promise<boolean | string>;
}

export interface RpcClientDeps {
  /** How this agent identifies itself to servers. */
  readonly self: () => RpcIdentity;
  readonly security: RpcSecurity;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

interface RpcRegionOptions {
  /** Region that the server must belong to. Default: this agent's region. */
  readonly region?: string;
}

export interface RpcAddressOptions extends RpcCallOptions, RpcRegionOptions {}

export interface RpcStreamAddressOptions extends RpcStreamCallOptions, RpcRegionOptions {}

/**
 * Calls methods of servers. Keeps one session per address and opens a new one if it is lost. After a failed dial,
 * further calls to that address fail immediately for a while, so that the caller can try another server. This time
 * increases with each failure, up to three seconds.
 */
export interface RpcClient {
  /**
   * @param address - `ip:port`, with brackets around IPv6 addresses
   * @throws any error code in this package's `errors.ts`, the error code of the remote handler, or the signal's reason
   */
  call<Request, Reply>(
    address: string,
    method: RpcMethod<Request, Reply>,
    request: Request,
    options?: RpcAddressOptions,
  ): Promise<Reply>;
  /**
   * The call starts with the iteration. Breaking out of the loop stops the peer, and a slow reader slows it down. The
   * iteration throws the same errors as `call`.
   */
  stream<Request, Item>(
    address: string,
    method: RpcStream<Request, Item>,
    request: Request,
    options?: RpcStreamAddressOptions,
  ): AsyncIterable<Item>;
}

/** Addresses may come from a service catalog, which can name any number of them over time. */
const MAX_TARGETS = 1_000;

/** State of one address. */
interface Target {
  readonly backoff: Backoff;
  session: CallSession | undefined;
  /** The CAs with which the session was opened; see `authoritiesOf`. */
  authorities?: string;
  /** The pending dial, which all waiting calls share. */
  dialling: Promise<CallSession> | undefined;
  /** Error of the last dial, and the monotonic time in milliseconds until which calls fail because of it. */
  failure: { readonly error: RpcError; readonly untilMs: number } | undefined;
}

export class Http2RpcClient implements RpcClient, Startable {
  readonly name = 'rpc-client';
  readonly phase: Phase = 'storage';
  readonly #session: ResolvedSessionOptions;
  readonly #defaultTimeoutMs: number;
  readonly #deps: RpcClientDeps;
  readonly #meter: CallMeter;
  readonly #dialler: Dialler;
  readonly #onRefused: RpcClientOptions['onRefused'];
  readonly #targets = new Map<string, Target>();
  /** All open sessions, including those that accept no more calls. */
  readonly #sessions = new Set<CallSession>();
  #isStopped = false;

  constructor(options: RpcClientOptions, deps: RpcClientDeps) {
    const {
      defaultTimeoutMs = DEFAULT_TIMEOUT_MS,
      dialTimeoutMs = DEFAULT_DIAL_TIMEOUT_MS,
      onRefused,
      ...session
    } = options;
    this.#onRefused = onRefused;
    this.#session = { ...DEFAULT_SESSION_OPTIONS, ...session };
    this.#defaultTimeoutMs = defaultTimeoutMs;
    this.#deps = deps;
    this.#meter = new CallMeter('dialler', deps);
    this.#dialler = new Dialler({ dialTimeoutMs }, { ...deps, meter: this.#meter });
  }

  async start(): Promise<void> {
    // The first call opens a session.
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#dialler.close();
    const targets = [...this.#targets.values()];
    for (const session of this.#sessions) session.close();
    await Promise.allSettled(targets.flatMap(({ dialling }) => dialling ?? []));
    this.#targets.clear();
  }

  async call<Request, Reply>(
    address: string,
    method: RpcMethod<Request, Reply>,
    request: Request,
    { timeoutMs = this.#defaultTimeoutMs, signal, region }: RpcAddressOptions = {},
  ): Promise<Reply> {
    const { clock } = this.#deps;
    const start = clock.monotonic();
    const options = { timeoutMs, ...(signal === undefined ? {} : { signal }) };
    const session = await this.#acquireSession(address, region, method.name, options);
    const leftMs = timeoutMs - (clock.monotonic() - start);
    return session.call(method, request, { ...options, timeoutMs: leftMs });
  }

  async *stream<Request, Item>(
    address: string,
    method: RpcStream<Request, Item>,
    request: Request,
    { region, ...options }: RpcStreamAddressOptions = {},
  ): AsyncGenerator<Item, void, undefined> {
    const session = await this.#acquireSession(address, region, method.name, options);
    yield* session.stream(method, request, options);
  }

  async #acquireSession(
    address: string,
    region: string | undefined,
    method: string,
    { timeoutMs = Number.POSITIVE_INFINITY, signal }: RpcCallOptions,
  ): Promise<CallSession> {
    signal?.throwIfAborted();
    const target = this.#ensureTarget(address, region);
    const { session, failure } = target;
    const isBackingOff = failure !== undefined && this.#deps.clock.monotonic() < failure.untilMs;
    if (session?.isOpen === true) {
      // After a change of the CA, the server will close this session, so calls move to a new one before that.
      const isOutdated = target.authorities !== authoritiesOf(this.#deps.security.tls?.());
      if (isOutdated && !isBackingOff) {
        const replacement = this.#dial(target, address, region).catch(() => session);
        return this.#waitFor(replacement, address, method, timeoutMs, signal);
      }
      // The old session stays in use until its replacement is open.
      if (session.isExhausted && !isBackingOff) this.#dial(target, address, region).catch(() => undefined);
      return session;
    }
    if (isBackingOff) throw failure.error;
    return this.#waitFor(this.#dial(target, address, region), address, method, timeoutMs, signal);
  }

  #dial(target: Target, address: string, region: string | undefined): Promise<CallSession> {
    target.dialling ??= this.#open(target, address, region).finally(() => (target.dialling = undefined));
    return target.dialling;
  }

  /** Waits for a dial, which can serve several calls. Each call can give up earlier. */
  #waitFor(
    dialling: Promise<CallSession>,
    address: string,
    method: string,
    timeoutMs: number,
    signal: AbortSignal | undefined,
  ): Promise<CallSession> {
    const reason = (): RpcError =>
      rpcError(
        { code: 'RPC_DEADLINE_EXCEEDED', method },
        `rpc: ${method} at ${address} took longer than ${Math.round(timeoutMs)} ms`,
      );
    return raceDeadline({ clock: peerTimers(this.#deps.clock), timeoutMs, reason, signals: [signal] }, () => dialling);
  }

  async #open(target: Target, address: string, region: string | undefined): Promise<CallSession> {
    const { clock } = this.#deps;
    try {
      const authorities = authoritiesOf(this.#deps.security.tls?.());
      const { socket, peer } = await this.#connect({
        address,
        direction: 'forward',
        ...(region === undefined ? {} : { region }),
      });
      const session = new CallSession(
        socket,
        {
          limits: this.#session,
          isOnStandby: false,
          peer,
          direction: 'forward',
          target: address,
          defaultTimeoutMs: this.#defaultTimeoutMs,
        },
        { clock, meter: this.#meter, onClose: () => this.#onClosed(target, session) },
      );
      target.backoff.reset();
      target.failure = undefined;
      target.session?.retire();
      target.session = session;
      target.authorities = authorities;
      this.#sessions.add(session);
      if (this.#isStopped) session.close();
      return session;
    } catch (error) {
      target.failure = { error: error as RpcError, untilMs: clock.monotonic() + target.backoff.next() };
      throw error;
    }
  }

  async #connect(options: DialOptions): Promise<Connection> {
    const { address } = options;
    try {
      return await this.#dialler.dial(options);
    } catch (error) {
      const { message, cause } = error as Error;
      const isRefused = (cause as NodeJS.ErrnoException | undefined)?.code === 'ECONNREFUSED';
      const answer = isRefused ? await this.#onRefused?.(address) : undefined;
      if (answer === true) return this.#dialler.dial(options);
      if (typeof answer !== 'string') throw error;
      throw rpcError({ code: 'RPC_UNREACHABLE', address, wasSent: false }, `${message} (${answer})`, cause);
    }
  }

  #onClosed(target: Target, session: CallSession): void {
    this.#sessions.delete(session);
    if (target.session === session) target.session = undefined;
  }

  /** The same address in another region is a separate target, because its certificate has another name. */
  #ensureTarget(address: string, region: string | undefined): Target {
    const key = `${region ?? ''} ${address}`;
    let target = this.#targets.get(key);
    if (target === undefined) {
      if (this.#targets.size >= MAX_TARGETS) this.#forgetIdleTargets();
      const backoff = new Backoff(RETRY, this.#deps.random);
      target = { backoff, session: undefined, dialling: undefined, failure: undefined };
      this.#targets.set(key, target);
    }
    return target;
  }

  #forgetIdleTargets(): void {
    for (const [key, { dialling, session }] of this.#targets) {
      if (dialling === undefined && session === undefined) this.#targets.delete(key);
    }
  }
}

const AUTHORITIES = new WeakMap<RpcTls, string>();

/** The issuer of this agent's certificate and the CAs that it trusts. An ordinary renewal changes neither. */
function authoritiesOf(tls: RpcTls | undefined): string {
  if (tls === undefined) return '';
  const authorities = AUTHORITIES.get(tls) ?? issuerOf(tls) + String(tls.ca);
  AUTHORITIES.set(tls, authorities);
  return authorities;
}

function issuerOf({ cert }: RpcTls): string {
  try {
    return new X509Certificate(cert).issuer;
  } catch {
    // The dial reports an unusable certificate.
    return '';
  }
}
