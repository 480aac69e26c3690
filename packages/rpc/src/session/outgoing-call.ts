import type { Clock, Timer } from '@steppe/runtime';
import { onAbort, peerTimers, type QuotaShare } from '@steppe/runtime/internal';
import { constants, type ClientHttp2Stream, type IncomingHttpHeaders, type IncomingHttpStatusHeader } from 'node:http2';
import { rpcError, type RpcError } from '../errors.js';
import { corkForTurn, encodeByteFrames, encodeFrameHeader, FrameDecoder, FrameKind } from '../wire/frame.js';
import { decodeFailure } from '../wire/failure.js';
import type { CallMeter, MeteredCall } from './call-meter.js';
import { StreamWriter } from './stream-writer.js';

export interface OutgoingCallOptions {
  readonly method: string;
  /** The peer's name in error messages. */
  readonly target: string;
  readonly timeoutMs: number | undefined;
  readonly signal: AbortSignal | undefined;
  readonly stopGraceMs: number;
  /** Frame type of the reply. */
  readonly answer: typeof FrameKind.message | typeof FrameKind.bytes;
  /** Whether the call has only one reply. */
  readonly isUnary: boolean;
}

export interface OutgoingCallDeps {
  readonly clock: Clock;
  readonly meter: CallMeter;
  /** Counts the call, if its peer is limited. */
  openShare(onEvict: (error: RpcError) => void): QuotaShare | undefined;
  /** Items that the caller has not taken yet. */
  readonly queue?: { readonly bufferedBytes: number };
  onAnswer(payload: Buffer): void;
  /** Called once, at the end. Without an error, the reply is complete. */
  onEnd(error?: unknown): void;
}

/**
 * The calling side of one stream. The body of the request stays open during the call. Ending it signals that no more
 * data is wanted, and the peer then ends its reply. Streams are only reset if the peer does not, because Node.js closes
 * a session whose peer resets about a thousand streams in a short time.
 */
export class OutgoingCall {
  /** `undefined` while the call waits for its link to wake. */
  #stream: ClientHttp2Stream | undefined;
  #writer: StreamWriter | undefined;
  readonly #options: OutgoingCallOptions;
  readonly #deps: OutgoingCallDeps;
  readonly #decoder: FrameDecoder;
  readonly #metered: MeteredCall;
  #deadline: Timer | undefined;
  #grace: Timer | undefined;
  #share: QuotaShare | undefined;
  #unsubscribe: (() => void) | undefined;
  #isOver = false;
  /** Produces the body; `undefined` once it has ended. */
  #body: AsyncIterator<Uint8Array> | undefined;

  constructor(options: OutgoingCallOptions, deps: OutgoingCallDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#metered = deps.meter.made(options.method);
    const kinds = options.isUnary
      ? [options.answer, FrameKind.failure]
      : [options.answer, FrameKind.failure, FrameKind.end];
    this.#decoder = new FrameDecoder(kinds, (kind, payload) => this.#onFrame(kind, payload));
  }

  /**
   * Starts the call: from now on, its deadline and signal apply. Can be called once.
   * @param body - data after the request, for a method that takes a body
   */
  start(body?: AsyncIterable<Uint8Array>): void {
    this.#body = body?.[Symbol.asyncIterator]();
    const { timeoutMs, signal } = this.#options;
    if (timeoutMs !== undefined) this.#deadline = peerTimers(this.#deps.clock).setTimer(timeoutMs, this.#onDeadline);
    this.#unsubscribe = onAbort(signal, (reason) => this.stop(reason));
  }

  /** Sends the request of a call that has started and not ended. Can be called once. */
  send(stream: ClientHttp2Stream, request: Buffer): void {
    this.#stream = stream;
    const writer = (this.#writer = new StreamWriter(stream, this.account));
    stream.once('response', this.#onResponse);
    stream.on('data', this.#onData);
    stream.once('end', () => this.#handleLost(undefined));
    stream.on('error', (error) => this.#handleLost(error));
    stream.once('close', () => {
      this.#handleLost(undefined);
      this.#deadline?.cancel();
      this.#grace?.cancel();
      this.#share?.release();
    });
    if (this.#body !== undefined) corkForTurn(stream);
    writer.write([request]);
    this.#share = this.#deps.openShare((error) => this.stop(error));
    this.account();
    if (this.#body !== undefined) void this.#sendBody(stream, writer, this.#body);
  }

  /** Ends the call early. Nothing more is delivered. */
  stop(error: unknown): void {
    this.#finish(error, true);
  }

  /** Tells the quota how many bytes the call buffers. */
  readonly account = (): void => {
    const received = this.#decoder.bufferedBytes + (this.#deps.queue?.bufferedBytes ?? 0);
    this.#share?.resize(received + (this.#writer?.bufferedBytes ?? 0));
  };

  pause(): void {
    this.#stream?.pause();
  }

  resume(): void {
    this.#stream?.resume();
  }

  /** Sends the body as fast as the peer accepts it, until the call ends. Never rejects. */
  async #sendBody(stream: ClientHttp2Stream, writer: StreamWriter, chunks: AsyncIterator<Uint8Array>): Promise<void> {
    try {
      for (;;) {
        const { done, value } = await chunks.next();
        if (this.#isEnded()) return;
        if (done === true) break;
        const hasRoom = writer.write(encodeByteFrames(value));
        this.account();
        if (!hasRoom) await writer.waitForRoom();
        if (this.#isEnded()) return;
      }
      writer.write([encodeFrameHeader(FrameKind.end, 0)]);
      stream.uncork();
      this.#body = undefined;
    } catch (error) {
      this.#body = undefined;
      this.stop(error);
    }
  }

  #isEnded(): boolean {
    return this.#isOver;
  }

  readonly #onResponse = (headers: IncomingHttpHeaders & IncomingHttpStatusHeader): void => {
    if (headers[':status'] !== 200) this.#refuse(`${this.#options.target} does not speak this protocol`, 'malformed');
  };

  readonly #onData = (chunk: Buffer): void => {
    if (this.#isOver) return;
    const problem = this.#decoder.push(chunk);
    this.account();
    if (problem === undefined || this.#isOver) return;
    const what = problem === 'too-large' ? 'too large' : 'malformed';
    this.#refuse(`the answer of ${this.#options.target} to ${this.#options.method} is ${what}`, problem);
  };

  readonly #onDeadline = (): void => {
    this.#deadline = undefined;
    if (this.#isOver) {
      // The reply is complete, but the peer has left its stream open.
      this.#reset(constants.NGHTTP2_CANCEL);
      return;
    }
    const { method, target, timeoutMs } = this.#options;
    this.stop(
      rpcError(
        { code: 'RPC_DEADLINE_EXCEEDED', method },
        `rpc: ${method} at ${target} took longer than ${Math.round(timeoutMs ?? 0)} ms`,
      ),
    );
  };

  #onFrame(kind: FrameKind, payload: Buffer): void {
    if (this.#isOver) return;
    if (kind === FrameKind.failure) this.#finish(decodeFailure(payload, this.#options.method), false);
    else if (kind === FrameKind.end) this.#finish(undefined, false);
    else {
      this.#deps.onAnswer(payload);
      if (this.#options.isUnary) this.#finish(undefined, false);
    }
  }

  /** Handles a violation of the protocol. Everything that follows on this stream is ignored. */
  #refuse(sentence: string, problem: 'too-large' | 'malformed'): void {
    const { method } = this.#options;
    this.#deps.meter.frameRefused(problem);
    const code = problem === 'too-large' ? 'RPC_MESSAGE_TOO_LARGE' : 'RPC_MESSAGE_INVALID';
    this.#finish(rpcError({ code, method }, `rpc: ${sentence}`), true);
    this.#reset(constants.NGHTTP2_PROTOCOL_ERROR);
  }

  /** Handles a stream that ended without a final frame. */
  #handleLost(error: unknown): void {
    if (this.#isOver) return;
    const { target, method } = this.#options;
    this.#finish(
      rpcError(
        { code: 'RPC_UNREACHABLE', address: target, wasSent: true },
        `rpc: the connection to ${target} closed during ${method}`,
        error,
      ),
      true,
    );
  }

  #finish(error: unknown, isEarly: boolean): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#decoder.close();
    this.#unsubscribe?.();
    this.#metered.end(error !== undefined);
    this.#writer?.cutOff();
    if (this.#body !== undefined) closeBody(this.#body);
    const stream = this.#stream;
    if (stream === undefined) this.#deadline?.cancel();
    else if (!stream.destroyed) {
      // The remaining data must be read; otherwise the stream would never end.
      stream.resume();
      this.#giveGrace(isEarly);
    }
    this.#deps.onEnd(error);
  }

  /** After a complete reply, the deadline of the call also limits the stream, which saves a timer per call. */
  #giveGrace(isEarly: boolean): void {
    if (!isEarly && this.#deadline !== undefined) return;
    this.#deadline?.cancel();
    this.#grace = this.#deps.clock.setTimer(this.#options.stopGraceMs, () => this.#reset(constants.NGHTTP2_CANCEL));
  }

  #reset(code: number): void {
    if (this.#stream === undefined || this.#stream.closed || this.#stream.destroyed) return;
    this.#deps.meter.streamReset();
    this.#stream.close(code);
  }
}

function closeBody(chunks: AsyncIterator<Uint8Array>): void {
  const close = async (): Promise<unknown> => chunks.return?.();
  close().catch(() => undefined);
}
