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

/** A connection to a server that multiplexes any number of calls. */
export class GrpcConnection {
  readonly #session: ClientHttp2Session;
  readonly #socket: Socket;
  readonly #clock: Clock;
  readonly #options: GrpcConnectionOptions;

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
      // No data has arrived at all. The server may be gone, which TCP would take long to notice.
      if (error?.code === GrpcStatus.deadlineExceeded && this.#socket.bytesRead === readBefore) this.close();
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
        else if (reply === undefined) reject(unavailable(new Error('the server has not responded')));
        else resolve(reply);
      };
      this.call(request, { onProgress, onMessage: (bytes) => (reply = bytes), onEnd }).send(message, true);
    });
  }

  /** Drains the connection: accepts no new calls, and closes it once the open ones have ended. */
  retire(): void {
    this.#session.close();
  }

  close(): void {
    this.#session.destroy();
  }
}
