import { constants, type ClientHttp2Stream, type IncomingHttpHeaders, type IncomingHttpStatusHeader } from 'node:http2';
import type { Clock, Timer } from '../clock/clock.js';
import { peerTimers } from '../clock/peer-timers.js';
import { GrpcError, GrpcStatus, unavailable } from './grpc-error.js';
import { frame, FrameReader } from './message-frames.js';

export interface GrpcCallOptions {
  /** How long the call may go without progress in either direction before it fails, in milliseconds. */
  readonly idleTimeoutMs: number;
  /** Default: 64 MiB. */
  readonly maxMessageBytes?: number;
}

export interface GrpcCallHandlers {
  /** Called when a message or part of one arrives. */
  onProgress?(): void;
  onMessage(message: Buffer): void;
  /** Called once, at the end; without an error if the server ended the call normally. */
  onEnd(error: GrpcError | undefined): void;
}

/** Size of each write, small enough to tell whether the server accepts data. */
const CHUNK_BYTES = 16 * 1_024;
/**
 * Bytes that may be in flight before the server must have accepted some, and the minimum rate in bytes per millisecond.
 */
const IN_FLIGHT = { bytes: 64 * 1_024, perMs: 32 };

/** One call on its own stream. It times out only when no data moves. */
export class GrpcCall {
  readonly #stream: ClientHttp2Stream;
  readonly #clock: Clock;
  readonly #handlers: GrpcCallHandlers;
  readonly #reader: FrameReader;
  #idleTimeoutMs: number;
  #idleTimer: Timer | undefined;
  #isOver = false;

  constructor(
    stream: ClientHttp2Stream,
    options: GrpcCallOptions,
    { clock, handlers }: { readonly clock: Clock; readonly handlers: GrpcCallHandlers },
  ) {
    this.#stream = stream;
    this.#idleTimeoutMs = options.idleTimeoutMs;
    this.#reader = new FrameReader(options.maxMessageBytes);
    this.#clock = clock;
    this.#handlers = handlers;
    stream.once('response', (headers) => this.#onStatus(headers));
    stream.once('trailers', (headers) => this.#onStatus(headers));
    stream.on('data', (chunk: Buffer) => this.#onData(chunk));
    stream.on('error', (error) => this.#finish(unavailable(error)));
    stream.once('close', () => this.#finish(new GrpcError(GrpcStatus.unavailable, 'the connection was closed')));
  }

  /** @param isLast - whether no more messages follow */
  send(message: Buffer, isLast = false): void {
    const bytes = frame(message);
    const extraMs = Math.min(bytes.length, IN_FLIGHT.bytes) / IN_FLIGHT.perMs;
    if (this.#idleTimer === undefined) this.#restartIdleTimer(extraMs);
    for (let at = 0; at < bytes.length; at += CHUNK_BYTES) {
      this.#stream.write(bytes.subarray(at, at + CHUNK_BYTES), () => {
        // Before that, the data may only have been buffered.
        if (at >= IN_FLIGHT.bytes) this.#restartIdleTimer(extraMs);
      });
    }
    if (isLast) this.#stream.end();
  }

  /** Replaces the idle timeout, and starts it anew. */
  setIdleTimeout(ms: number): void {
    this.#idleTimeoutMs = ms;
    this.#restartIdleTimer();
  }

  /** Ends the call without calling the handlers. */
  cancel(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#idleTimer?.cancel();
    // Most streams have ended by then. Node.js can corrupt its memory if a stream is reset while data is being
    // received.
    setImmediate(() => {
      if (!this.#stream.closed && !this.#stream.destroyed) this.#stream.close(constants.NGHTTP2_CANCEL);
    });
  }

  #restartIdleTimer(extraMs = 0): void {
    if (this.#isOver) return;
    this.#idleTimer?.cancel();
    const idleTimeoutMs = this.#idleTimeoutMs;
    this.#idleTimer = peerTimers(this.#clock).setTimer(idleTimeoutMs + extraMs, () =>
      this.#finish(new GrpcError(GrpcStatus.deadlineExceeded, `no progress for ${Math.round(idleTimeoutMs)} ms`)),
    );
  }

  #onData(chunk: Buffer): void {
    if (this.#isOver) return;
    this.#restartIdleTimer();
    this.#handlers.onProgress?.();
    try {
      for (const message of this.#reader.push(chunk)) this.#handlers.onMessage(message);
    } catch (error) {
      this.#finish(unavailable(error));
    }
  }

  /** The status follows the messages, or comes with the headers if there are none. */
  #onStatus(headers: IncomingHttpHeaders & IncomingHttpStatusHeader): void {
    const http = headers[':status'];
    const status = headers['grpc-status'];
    if (status !== undefined) {
      const message = readMessage(String(headers['grpc-message'] ?? ''));
      this.#finish(Number(status) === GrpcStatus.ok ? undefined : new GrpcError(Number(status), message));
    } else if (http !== undefined && http !== 200) {
      this.#finish(new GrpcError(GrpcStatus.unavailable, `the server responded with HTTP status ${http}`));
    }
  }

  #finish(error: GrpcError | undefined): void {
    if (this.#isOver) return;
    this.cancel();
    this.#handlers.onEnd(error);
  }
}

function readMessage(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
