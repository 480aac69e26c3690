import type { Clock } from '@steppe/runtime';
import { BUILT_IN_HEADER } from '@steppe/values/internal';
import type { ClientHttp2Session, ClientHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import { rpcError, type RpcError } from '../errors.js';
import type { Direction } from '../handshake/hello.js';
import type { RpcPeerIdentity } from '../handshake/peer-identity.js';
import type { RpcMethod, RpcStream } from '../method/rpc-method.js';
import type { ResolvedSessionOptions } from '../options.js';
import { encodeTextFrame, FrameKind } from '../wire/frame.js';
import { parseJson } from '../wire/failure.js';
import type { CallMeter } from './call-meter.js';
import type { ClientQuotas } from './client-quotas.js';
import { ItemQueue } from './item-queue.js';
import { NO_BODY } from './no-body.js';
import { keepAlive } from './keep-alive.js';
import { OutgoingCall } from './outgoing-call.js';
import { openCallingSession } from './session-settings.js';
import { Standby } from './standby.js';

/** Header with the remaining time until the deadline, in milliseconds. Relative, because clocks differ. */
type Named = { readonly name: string };

export const TIMEOUT_HEADER = 'steppe-timeout-ms';

/** Jobs and users can open any number of streams. The rest of a session is reserved for calls such as heartbeats. */
const STREAM_SHARE = 15 / 16;

export interface RpcCallOptions {
  /** Timeout of the call in milliseconds, which is also sent to the peer. Default: 10,000; none for streams. */
  readonly timeoutMs?: number;
  /** Stops the call, which then rejects with the signal's reason. The peer's handler is aborted. */
  readonly signal?: AbortSignal;
}

export interface RpcStreamCallOptions extends RpcCallOptions {
  /**
   * The body after the request, for a method that takes one. Read as fast as flow control allows. An error thrown by
   * the iteration fails the call. The iterator is closed if the call ends first.
   */
  readonly body?: AsyncIterable<Uint8Array>;
  /**
   * Called when a ping times out during the call. It returns how long the peer may pause without losing its session.
   * Default: 0.
   */
  readonly expectedSilenceMs?: () => number;
}

/** Makes calls over one session. */
export interface RpcCaller {
  /** @throws error codes of this package, the error code of the remote handler, or the signal's reason */
  call<Request, Reply>(method: RpcMethod<Request, Reply>, request: Request, options?: RpcCallOptions): Promise<Reply>;
  /**
   * Calls the method immediately. Breaking out of the iteration stops the peer, and a slow reader slows it down. The
   * iteration throws the same errors as `call`.
   * @throws immediately: RPC_UNREACHABLE, RPC_TOO_MANY_CALLS, RPC_MESSAGE_TOO_LARGE, the reason of an aborted signal
   */
  stream<Request, Item>(
    method: RpcStream<Request, Item>,
    request: Request,
    options?: RpcStreamCallOptions,
  ): AsyncIterableIterator<Item>;
}

export interface CallSessionOptions {
  /** Shared by all sessions of an agent. */
  readonly limits: ResolvedSessionOptions;
  /** Whether HTTP/2 only starts with the first call. */
  readonly isOnStandby: boolean;
  readonly peer: RpcPeerIdentity;
  readonly direction: Direction;
  /** The peer's name in error messages: its address, or `node <id>`. */
  readonly target: string;
  /** Default timeout of a unary call. */
  readonly defaultTimeoutMs: number;
}

export interface CallSessionDeps {
  readonly clock: Clock;
  readonly meter: CallMeter;
  readonly quotas?: ClientQuotas;
  readonly onClose: () => void;
}

/** The calling side of an authenticated connection. */
export class CallSession implements RpcCaller {
  readonly peer: RpcPeerIdentity;
  readonly #options: CallSessionOptions;
  readonly #deps: CallSessionDeps;
  readonly #onClosed: () => void;
  #link: ClientHttp2Session | Standby;
  /** Calls that wait for the link to wake, each with the function that sends it. */
  #waiting: Map<OutgoingCall, () => void> | undefined;
  readonly #silences = new Map<OutgoingCall, () => number>();
  #open = 0;
  #isExhausted = false;

  constructor(socket: Socket, options: CallSessionOptions, deps: CallSessionDeps) {
    this.peer = options.peer;
    this.#options = options;
    this.#deps = deps;
    this.#link = options.isOnStandby ? this.#standBy(socket) : this.#startHttp2(socket);
    this.#onClosed = deps.meter.sessionOpened(options.direction);
  }

  /** Whether new calls can be made. */
  get isOpen(): boolean {
    const link = this.#link;
    return link instanceof Standby ? link.isOpen : !link.closed && !link.destroyed;
  }

  /** Whether the session should be replaced, because it is running out of stream ids. */
  get isExhausted(): boolean {
    return this.#isExhausted;
  }

  /** Drains the session: accepts no more calls, and closes it when the open ones have ended. */
  retire(): void {
    this.#link.close();
  }

  /** Closes the session. Open calls fail with RPC_UNREACHABLE. */
  close(): void {
    if (this.#link instanceof Standby) this.#link.close();
    else this.#link.destroy();
  }

  async call<Request, Reply>(
    method: RpcMethod<Request, Reply>,
    request: Request,
    { timeoutMs = this.#options.defaultTimeoutMs, signal }: RpcCallOptions = {},
  ): Promise<Reply> {
    signal?.throwIfAborted();
    const frame = encodeRequest(method.name, request);
    const { target } = this.#options;
    const { maxQueuedCalls, stopGraceMs } = this.#options.limits;
    this.#admit(method.name, maxQueuedCalls);
    const { name } = method;
    let reply: Buffer | undefined;
    await new Promise<void>((resolve, reject) => {
      const call: OutgoingCall = new OutgoingCall(
        { method: name, target, timeoutMs, signal, stopGraceMs, answer: FrameKind.message, isUnary: true },
        {
          clock: this.#deps.clock,
          meter: this.#deps.meter,
          openShare: (onEvict) => this.#deps.quotas?.open(this.peer, name, onEvict),
          onAnswer: (payload) => (reply = payload),
          onEnd: (error) => {
            this.#waiting?.delete(call);
            if (error === undefined) resolve();
            else reject(error);
          },
        },
      );
      call.start();
      this.#send(call, method, frame, timeoutMs);
    });
    return decodeMessage(name, target, reply) as Reply;
  }

  stream<Request, Item>(
    method: RpcStream<Request, Item>,
    request: Request,
    { timeoutMs, signal, body, expectedSilenceMs }: RpcStreamCallOptions = {},
  ): AsyncIterableIterator<Item> {
    signal?.throwIfAborted();
    const frame = encodeRequest(method.name, request);
    const { target } = this.#options;
    const { maxQueuedCalls, stopGraceMs } = this.#options.limits;
    this.#admit(method.name, Math.ceil(maxQueuedCalls * STREAM_SHARE));
    const { name, items, takesBody } = method;
    const answer = items === 'bytes' ? FrameKind.bytes : FrameKind.message;
    const queue = new ItemQueue<Item>({
      decode: (payload) => (items === 'bytes' ? payload : decodeMessage(name, target, payload)) as Item,
      pause: () => call.pause(),
      resume: () => call.resume(),
      onRead: () => call.account(),
      stop: () => call.stop(undefined),
    });
    const call: OutgoingCall = new OutgoingCall(
      { method: name, target, timeoutMs, signal, stopGraceMs, answer, isUnary: false },
      {
        clock: this.#deps.clock,
        meter: this.#deps.meter,
        openShare: (onEvict) => this.#deps.quotas?.open(this.peer, name, onEvict),
        queue,
        onAnswer: (payload) => queue.push(payload),
        onEnd: (error) => {
          this.#waiting?.delete(call);
          this.#silences.delete(call);
          queue.close(error);
        },
      },
    );
    if (expectedSilenceMs !== undefined) this.#silences.set(call, expectedSilenceMs);
    call.start(takesBody ? (body ?? NO_BODY) : undefined);
    this.#send(call, method, frame, timeoutMs);
    return queue;
  }

  #standBy(socket: Socket): Standby {
    const { clock, meter } = this.#deps;
    const onAwake = (): void => {
      this.#link = this.#startHttp2(socket);
      for (const send of this.#waiting?.values() ?? []) send();
      this.#waiting = undefined;
    };
    return new Standby(
      socket,
      { side: 'caller', limits: this.#options.limits },
      { clock, meter, onAwake, onLost: () => this.#handleLost(), onClose: () => this.#handleClosed() },
    );
  }

  #startHttp2(socket: Socket): ClientHttp2Session {
    const session = openCallingSession(socket);
    // Callers are notified by their own streams, which all fail with the session.
    session.on('error', () => undefined);
    session.once('close', () => this.#handleClosed());
    keepAlive(session, this.#options.limits, this.#deps.clock, {
      onLost: () => this.#handleLost(),
      expectedSilenceMs: () => [...this.#silences.values()].reduce((most, ask) => Math.max(most, ask()), 0),
    });
    return session;
  }

  #handleLost(): void {
    this.#deps.meter.keepAliveLost();
    this.close();
  }

  #handleClosed(): void {
    for (const call of this.#waiting?.keys() ?? []) call.stop(closedError(this.#options.target));
    this.#onClosed();
    this.#deps.onClose();
  }

  /** @throws RPC_UNREACHABLE, RPC_TOO_MANY_CALLS */
  #admit(method: string, maxOpen: number): void {
    const { target } = this.#options;
    if (!this.isOpen) throw closedError(target);
    if (this.#open + (this.#waiting?.size ?? 0) >= maxOpen) {
      throw rpcError({ code: 'RPC_TOO_MANY_CALLS', method }, `rpc: more than ${maxOpen} calls to ${target} are open`);
    }
  }

  #send(call: OutgoingCall, method: Named, frame: Buffer, timeoutMs: number | undefined): void {
    const link = this.#link;
    if (!(link instanceof Standby)) {
      try {
        call.send(this.#request(link, method, timeoutMs), frame);
      } catch (error) {
        call.stop(error);
      }
      return;
    }
    const { clock } = this.#deps;
    const dueMs = timeoutMs === undefined ? undefined : clock.monotonic() + timeoutMs;
    this.#waiting ??= new Map();
    this.#waiting.set(call, () =>
      this.#send(call, method, frame, dueMs === undefined ? undefined : dueMs - clock.monotonic()),
    );
    link.wake();
  }

  #request(session: ClientHttp2Session, method: Named, timeoutMs: number | undefined): ClientHttp2Stream {
    const stream = session.request({
      ':method': 'POST',
      ':path': `/${method.name}`,
      [BUILT_IN_HEADER]: '1',
      ...(timeoutMs === undefined ? {} : { [TIMEOUT_HEADER]: Math.max(0, Math.ceil(timeoutMs)) }),
    });
    this.#isExhausted ||= (stream.id ?? 0) > this.#options.limits.lastStreamId;
    this.#open += 1;
    stream.once('close', () => (this.#open -= 1));
    return stream;
  }
}

const closedError = (target: string): RpcError =>
  rpcError({ code: 'RPC_UNREACHABLE', address: target, wasSent: false }, `rpc: the connection to ${target} is closed`);

/** @throws RPC_MESSAGE_TOO_LARGE */
function encodeRequest(method: string, request: unknown): Buffer {
  const frame = encodeTextFrame(FrameKind.message, JSON.stringify(request ?? null));
  if (frame !== undefined) return frame;
  throw rpcError({ code: 'RPC_MESSAGE_TOO_LARGE', method }, `rpc: the request of ${method} is too large`);
}

/** @throws RPC_MESSAGE_INVALID */
function decodeMessage(method: string, target: string, payload: Buffer | undefined): unknown {
  const message = payload === undefined ? undefined : parseJson(payload);
  if (message !== undefined) return message.value;
  throw rpcError({ code: 'RPC_MESSAGE_INVALID', method }, `rpc: ${target} answered ${method} with invalid JSON`);
}
