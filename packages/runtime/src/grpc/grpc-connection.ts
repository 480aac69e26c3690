import { connect, type ClientHttp2Session } from 'node:http2';
import type { Socket } from 'node:net';
import type { Clock } from '../clock/clock.js';
import { GrpcCall, type GrpcCallHandlers, type GrpcCallOptions } from './grpc-call.js';
import { GrpcStatus, unavailable, type GrpcError } from './grpc-error.js';

export interface GrpcConnectionOptions {
  /** The scheme and the authority of requests, such as `http://localhost`. */
  readonly origin: string;
  /** HTTP/2 stream ids run out at 2^31: the connection accepts no calls beyond this id. */
  readonly lastStreamId: number;
}

export interface GrpcRequest extends GrpcCallOptions {
  /** `/<service>/<method>` */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** Flow control windows in bytes, for one call and for all calls together. */
const WINDOW_BYTES = { stream: 1_024 * 1_024, session: 8 * 1_024 * 1_024 };
/** How long a stream waits for its next question. A server that shuts down waits for open streams. */
const SPARE_MS = 3_000;

/** A stream on which each message gets one reply. */
interface Dialogue {
  readonly call: GrpcCall;
  handlers?: GrpcCallHandlers;
}

/** A connection to a server that multiplexes any number of calls. */
export class GrpcConnection {
  readonly #session: ClientHttp2Session;
  readonly #socket: Socket;
  readonly #clock: Clock;
  readonly #options: GrpcConnectionOptions;
  /** Those without an open question, by path. */
  readonly #spare = new Map<string, Dialogue>();

  constructor(socket: Socket, options: GrpcConnectionOptions, clock: Clock) {
    this.#socket = socket;
    this.#options = options;
    this.#clock = clock;
    const session = connect(options.origin, {
      createConnection: () => socket,
      settings: { enablePush: false, initialWindowSize: WINDOW_BYTES.stream },
    });
    const widen = (): void => session.setLocalWindowSize(WINDOW_BYTES.session);
    if (session.connecting) session.once('connect', widen);
    else widen();
    // Each call gets its own error event.
    session.on('error', () => undefined);
    this.#session = session;
  }

  /** Whether the connection accepts more calls. */
  get isOpen(): boolean {
    const { closed, destroyed, state } = this.#session;
    return !closed && !destroyed && (state.nextStreamID ?? 0) <= this.#options.lastStreamId;
  }

  /** Starts a call. */
  call({ path, headers, ...options }: GrpcRequest, handlers: GrpcCallHandlers): GrpcCall {
    const readBefore = this.#socket.bytesRead;
    const stream = this.#session.request({
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      te: 'trailers',
      ...headers,
    });
    const onEnd = (error: GrpcError | undefined): void => {
      this.#closeIfSilent(error, readBefore);
      handlers.onEnd(error);
    };
    return new GrpcCall(stream, options, { clock: this.#clock, handlers: { ...handlers, onEnd } });
  }

  /** Sends one message and returns the reply. @throws GrpcError */
  ask(request: GrpcRequest, message: Buffer, onProgress: () => void): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      let reply: Buffer | undefined;
      const onEnd = (error: GrpcError | undefined): void => {
        if (error !== undefined) reject(error);
        else if (reply === undefined) reject(noReply());
        else resolve(reply);
      };
      this.call(request, { onProgress, onMessage: (bytes) => (reply = bytes), onEnd }).send(message, true);
    });
  }

  /** Like {@link ask}, for a streaming method. It reuses the stream, which costs more than a message. */
  askOnStream(request: GrpcRequest, message: Buffer): Promise<Buffer> {
    const { path, idleTimeoutMs } = request;
    const readBefore = this.#socket.bytesRead;
    return new Promise((resolve, reject) => {
      const dialogue = this.#spare.get(path) ?? this.#beginDialogue(request);
      this.#spare.delete(path);
      dialogue.handlers = {
        onMessage: (reply) => {
          this.#spare.set(path, dialogue);
          dialogue.call.setIdleTimeout(SPARE_MS);
          resolve(reply);
        },
        onEnd: (error) => {
          if (this.#spare.get(path) === dialogue) this.#spare.delete(path);
          this.#closeIfSilent(error, readBefore);
          reject(error ?? noReply());
        },
      };
      dialogue.call.setIdleTimeout(idleTimeoutMs);
      dialogue.call.send(message);
    });
  }

  /** Drains the connection: accepts no new calls, and closes it once the open ones have ended. */
  retire(): void {
    this.#session.close();
  }

  close(): void {
    this.#session.destroy();
  }

  #beginDialogue(request: GrpcRequest): Dialogue {
    const dialogue: Dialogue = {
      call: this.call(request, {
        onMessage: (reply) => dialogue.handlers?.onMessage(reply),
        onEnd: (error) => dialogue.handlers?.onEnd(error),
      }),
    };
    return dialogue;
  }

  /** If no data has arrived at all, the server may be gone, which TCP would take long to notice. */
  #closeIfSilent(error: GrpcError | undefined, readBefore: number): void {
    if (error?.code === GrpcStatus.deadlineExceeded && this.#socket.bytesRead === readBefore) this.close();
  }
}

const noReply = (): GrpcError => unavailable(new Error('the server has not responded'));
