import type { Clock, Timer } from '@steppe/runtime';
import { peerTimers, REQUEST_SLICER, type QuotaShare } from '@steppe/runtime/internal';
import { constants, type ServerHttp2Stream } from 'node:http2';
import { rpcError, type RpcError } from '../errors.js';
import type { RpcPeerIdentity } from '../handshake/peer-identity.js';
import { isStreamEndpoint } from '../method/endpoint-table.js';
import { fleetOptionsOf } from '../method/fleet-method.js';
import { decodeRequest } from '../method/request-schema.js';
import type { RpcCallContext, RpcEndpoint, RpcStreamEndpoint } from '../method/rpc-endpoint.js';
import { encodeFailure, parseJson } from '../wire/failure.js';
import {
  corkForTurn,
  encodeByteFrames,
  encodeFrameHeader,
  encodeTextFrame,
  FrameDecoder,
  FrameKind,
  MAX_MESSAGE_BYTES,
  type FrameProblem,
} from '../wire/frame.js';
import type { CallMeter, MeteredCall } from './call-meter.js';
import { ItemQueue } from './item-queue.js';
import { NO_BODY } from './no-body.js';
import { StreamWriter } from './stream-writer.js';

export interface IncomingCallOptions {
  readonly endpoint: RpcEndpoint;
  readonly peer: RpcPeerIdentity;
  /** Remaining time until the caller's deadline, in milliseconds. */
  readonly timeoutMs: number | undefined;
}

export interface IncomingCallDeps {
  readonly clock: Clock;
  readonly meter: CallMeter;
  /** Is told how many bytes the call buffers. */
  readonly share?: QuotaShare | undefined;
  /** The request violates the protocol. Followed by `onFailed`. */
  onRefused(error: RpcError): void;
  /** The handler threw an error, or the request was refused. */
  onFailed(error: unknown): void;
  /** The reply is complete and the handler has returned. */
  onDone(): void;
}

/** Callers send the request with the headers. This is enough for the largest one on a slow link. */
const REQUEST_TIMEOUT_MS = 60_000;

/** The reason with which a handler's signal is aborted. */
class CallerStopped extends Error {
  constructor() {
    super('the caller stopped');
  }
}

/** The server side of one stream. */
export class IncomingCall implements RpcCallContext {
  readonly peer: RpcPeerIdentity;
  readonly timeoutMs: number | undefined;
  readonly #stream: ServerHttp2Stream;
  readonly #endpoint: RpcEndpoint;
  readonly #deps: IncomingCallDeps;
  readonly #writer: StreamWriter;
  readonly #decoder: FrameDecoder;
  readonly #metered: MeteredCall;
  /** The body for the handler; `undefined` for a method without one. */
  readonly #body: ItemQueue<Uint8Array> | undefined;
  #deadline: Timer | undefined;
  #requestDeadline: Timer | undefined;
  /** Size of the request while its handler runs. */
  #requestBytes = 0;
  #abort: AbortController | undefined;
  /** Why the call ended before its reply was complete. */
  #stopped: { readonly reason: unknown } | undefined;
  /** Closes the iterator that produces the items. */
  #closeItems: (() => void) | undefined;
  #isRequested = false;
  #isRunning = false;
  #isAnswered = false;

  constructor(stream: ServerHttp2Stream, { endpoint, peer, timeoutMs }: IncomingCallOptions, deps: IncomingCallDeps) {
    this.#stream = stream;
    this.#writer = new StreamWriter(stream, this.#account);
    this.#endpoint = endpoint;
    this.peer = peer;
    this.#deps = deps;
    this.#metered = deps.meter.received(endpoint.method.name);
    const takesBody = isStreamEndpoint(endpoint) && endpoint.method.takesBody;
    this.#body = takesBody ? this.#createBodyQueue() : undefined;
    const kinds = takesBody ? [FrameKind.message, FrameKind.bytes, FrameKind.end] : [FrameKind.message];
    this.#decoder = new FrameDecoder(kinds, (kind, payload) => this.#onFrame(kind, payload));
    this.timeoutMs = timeoutMs;
  }

  /** Reads the request. Can be called once. */
  receive(): void {
    const stream = this.#stream;
    const { timeoutMs } = this;
    if (timeoutMs !== undefined) this.#deadline = this.#deps.clock.setTimer(timeoutMs, this.#onDeadline);
    if (timeoutMs === undefined || timeoutMs > REQUEST_TIMEOUT_MS) {
      this.#requestDeadline = peerTimers(this.#deps.clock).setTimer(REQUEST_TIMEOUT_MS, () => this.#failUnfinished());
    }
    stream.on('data', this.#onData);
    // The caller ends the request to signal that it wants no more.
    stream.once('end', this.#onStopped);
    stream.once('close', this.#onStopped);
  }

  /** Created lazily, because most handlers never use it. */
  get signal(): AbortSignal {
    if (this.#abort === undefined) {
      this.#abort = new AbortController();
      if (this.#stopped !== undefined) this.#abort.abort(this.#stopped.reason);
    }
    return this.#abort.signal;
  }

  get body(): AsyncIterable<Uint8Array> {
    return this.#body ?? NO_BODY;
  }

  get unsentBytes(): number {
    return this.#writer.bufferedBytes;
  }

  #createBodyQueue(): ItemQueue<Uint8Array> {
    const stream = this.#stream;
    const dropTheRest = (): void => void stream.resume();
    return new ItemQueue({
      decode: (payload) => payload,
      pause: () => stream.pause(),
      resume: () => stream.resume(),
      onRead: this.#account,
      stop: dropTheRest,
    });
  }

  /** Ends the call with an error on both sides. */
  fail(error: unknown): void {
    this.#stop(error);
    this.#answerFailure(error);
  }

  #failUnfinished(): void {
    const { name } = this.#endpoint.method;
    const message = `rpc: the request of ${name} did not arrive within ${REQUEST_TIMEOUT_MS} ms`;
    this.fail(rpcError({ code: 'RPC_DEADLINE_EXCEEDED', method: name }, message));
  }

  readonly #account = (): void => {
    const received = this.#decoder.bufferedBytes + this.#requestBytes + (this.#body?.bufferedBytes ?? 0);
    this.#deps.share?.resize(received + this.#writer.bufferedBytes);
  };

  readonly #onData = (chunk: Buffer): void => {
    // The rest of a body that is no longer needed.
    if (this.#isAnswered) return;
    const problem = this.#decoder.push(chunk);
    if (problem !== undefined && !this.#isStopped()) this.#refuse(problem);
    this.#account();
  };

  readonly #onStopped = (): void => {
    if (!this.#isAnswered) {
      this.#stop(new CallerStopped());
      this.#handleAnswered(false);
      this.#respond();
    }
    this.#writer.cutOff();
  };

  readonly #onDeadline = (): void => {
    const { name } = this.#endpoint.method;
    this.fail(rpcError({ code: 'RPC_DEADLINE_EXCEEDED', method: name }, `rpc: ${name} took longer than its deadline`));
  };

  readonly #onInvalid = (error: RpcError): never => {
    this.#deps.meter.frameRefused('malformed');
    this.#deps.onRefused(error);
    throw error;
  };

  #refuse(problem: FrameProblem): void {
    this.#deps.meter.frameRefused(problem);
    const { name } = this.#endpoint.method;
    const error =
      problem === 'too-large'
        ? rpcError(
            { code: 'RPC_MESSAGE_TOO_LARGE', method: name },
            `rpc: the request of ${name} is larger than ${MAX_MESSAGE_BYTES} bytes`,
          )
        : rpcError({ code: 'RPC_MESSAGE_INVALID', method: name }, `rpc: the request of ${name} is malformed`);
    this.#deps.onRefused(error);
    this.fail(error);
  }

  /** Handles the request and, for a method with a body, its bytes and their end. */
  #onFrame(kind: FrameKind, payload: Buffer): void {
    if (kind === FrameKind.message && !this.#isRequested) {
      this.#isRequested = true;
      this.#requestDeadline?.cancel();
      this.#requestDeadline = undefined;
      if (this.#body === undefined) this.#decoder.close();
      this.#answerInTurn(payload);
    } else if (kind === FrameKind.bytes && this.#isRequested) this.#body?.push(payload);
    else if (kind === FrameKind.end && this.#isRequested) {
      this.#decoder.close();
      this.#body?.close(undefined);
    } else if (!this.#isStopped()) this.#refuse('malformed');
  }

  #answerInTurn(payload: Buffer): void {
    if (fleetOptionsOf(this.#endpoint.method) === undefined || !REQUEST_SLICER.isOver)
      return void this.#answer(payload);
    // A call that waits counts against its caller's quota, even if the caller leaves.
    this.#isRunning = true;
    this.#requestBytes = payload.length;
    void REQUEST_SLICER.next('rpc').then(() => this.#answer(payload) || this.#handleFinished());
  }

  /** @returns whether the handler runs */
  #answer(payload: Buffer): boolean {
    if (this.#isStopped()) return false;
    const request = parseJson(payload);
    if (request === undefined) {
      this.#refuse('malformed');
      return false;
    }
    this.#isRunning = true;
    this.#requestBytes = payload.length;
    const { name, schema } = this.#endpoint.method;
    // `#run` must not get the raw message, or its unknown fields would stay in memory for as long as the handler runs.
    const running =
      schema === undefined
        ? this.#run(request.value)
        : decodeRequest(name, schema, request.value).then((decoded) => this.#run(decoded), this.#onInvalid);
    running
      .catch((error: unknown) => {
        if (!this.#isStopped()) this.fail(error);
      })
      .finally(() => this.#handleFinished());
    return true;
  }

  async #run(request: unknown): Promise<void> {
    const endpoint = this.#endpoint;
    if (this.#isStopped()) return;
    if (isStreamEndpoint(endpoint)) {
      await this.#produce(endpoint, request);
      return;
    }
    const reply = await endpoint.handle(request as never, this);
    if (this.#isAnswered) return;
    const frame = this.#encode(reply);
    this.#respond();
    this.#end(frame);
    this.#handleAnswered(false);
  }

  async #produce(endpoint: RpcStreamEndpoint, request: unknown): Promise<void> {
    const items = endpoint.open(request as never, this)[Symbol.asyncIterator]();
    const isBytes = endpoint.method.items === 'bytes';
    this.#closeItems = () => {
      // The caller already has its reply, so errors during clean-up are only logged.
      const close = async (): Promise<unknown> => items.return?.();
      close().catch((error: unknown) => this.#deps.onFailed(error));
    };
    // No variable holds an item, since it would stay in memory until the next one arrives.
    const send = (item: IteratorResult<unknown>): boolean | Promise<boolean> => this.#send(item, { isBytes });
    while (await Promise.resolve(items.next()).then(send));
  }

  /** @returns whether the stream takes further items */
  #send(
    { done, value }: IteratorResult<unknown>,
    { isBytes }: { readonly isBytes: boolean },
  ): boolean | Promise<boolean> {
    if (this.#isStopped() || !isOpen(this.#stream)) return false;
    if (!this.#stream.headersSent) corkForTurn(this.#stream);
    this.#respond();
    if (done === true) {
      this.#closeItems = undefined;
      this.#end(encodeFrameHeader(FrameKind.end, 0));
      this.#handleAnswered(false);
      return false;
    }
    const hasRoom = this.#writer.write(isBytes ? encodeByteFrames(value as Uint8Array) : [this.#encode(value)]);
    this.#account();
    return hasRoom ? !this.#isStopped() : this.#writer.waitForRoom().then(() => !this.#isStopped());
  }

  /** @throws RPC_MESSAGE_TOO_LARGE */
  #encode(value: unknown): Buffer {
    const text = fleetOptionsOf(this.#endpoint.method)?.encode?.(value) ?? JSON.stringify(value ?? null);
    const frame = encodeTextFrame(FrameKind.message, text);
    if (frame !== undefined) return frame;
    const { name } = this.#endpoint.method;
    this.#deps.meter.frameRefused('too-large');
    throw rpcError(
      { code: 'RPC_MESSAGE_TOO_LARGE', method: name },
      `rpc: the answer of ${name} is larger than ${MAX_MESSAGE_BYTES} bytes`,
    );
  }

  #answerFailure(error: unknown): void {
    if (this.#isAnswered) return;
    this.#deps.onFailed(error);
    this.#end(encodeFailure(error));
    this.#handleAnswered(true);
  }

  #respond(): void {
    if (!this.#stream.headersSent && isOpen(this.#stream)) this.#stream.respond({ ':status': 200 });
  }

  #end(frame: Buffer): void {
    if (!isOpen(this.#stream)) return;
    this.#respond();
    this.#writer.end(frame);
  }

  #stop(reason: unknown): void {
    if (this.#isStopped()) return;
    this.#stopped = { reason };
    this.#decoder.close();
    this.#abort?.abort(reason);
    this.#closeItems?.();
    this.#body?.close(reason);
  }

  #isStopped(): boolean {
    return this.#stopped !== undefined;
  }

  #handleAnswered(isFailed: boolean): void {
    if (this.#isAnswered) return;
    this.#isAnswered = true;
    // Unread data must not prevent the end of the request from being detected.
    this.#body?.close(undefined);
    this.#stream.resume();
    this.#deadline?.cancel();
    this.#requestDeadline?.cancel();
    this.#metered.end(isFailed);
    if (!this.#isRunning) this.#deps.onDone();
    this.#account();
  }

  #handleFinished(): void {
    this.#isRunning = false;
    this.#requestBytes = 0;
    this.#account();
    this.#deps.onDone();
  }
}

/**
 * Whether a reply can still be written to a stream. If the session was lost while the process was suspended, the stream
 * is closed before it is destroyed, and writing to it in between would throw.
 */
export const isOpen = (stream: ServerHttp2Stream): boolean => !stream.closed && !stream.destroyed;

/** Closes a stream that the caller has left open. */
export const abandon = (stream: ServerHttp2Stream): void => {
  if (isOpen(stream)) stream.close(constants.NGHTTP2_CANCEL);
};
