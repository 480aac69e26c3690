import type { Clock, Timer } from '@steppe/runtime';
import type { Socket } from 'node:net';
import type { ResolvedSessionOptions } from '../options.js';
import type { CallMeter } from './call-meter.js';
import { startPinging } from './keep-alive.js';

/** The messages of a link on standby, one byte each. */
export const StandbyByte = { ping: 1, pong: 2, wake: 3, awake: 4, busyPong: 5 } as const;

/** With more reverse links, a server asks for fewer pings, which would otherwise be most of its idle load. */
const BUSY_LINKS = 500;
const BUSY_PAUSE_MS = 25_000;
const KEEP_ALIVE: ReadonlySet<number> = new Set([StandbyByte.ping, StandbyByte.pong, StandbyByte.busyPong]);

/** A peer has at most one unanswered ping, so it is not reading if this many bytes wait for it. */
const MAX_UNSENT_BYTES = 8;

export interface StandbyOptions {
  /** The caller sends WAKE, and the callee answers AWAKE. */
  readonly side: 'caller' | 'callee';
  readonly limits: ResolvedSessionOptions;
}

export interface StandbyDeps {
  readonly clock: Clock;
  readonly meter: CallMeter;
  /** The socket is ready for HTTP/2, which must start at once. Nothing else is called afterwards. */
  onAwake(): void;
  /** A ping was not answered in time. Must close the link. */
  onLost(): void;
  onClose(): void;
}

/**
 * Keeps a reverse link alive without an HTTP/2 session, which takes about 30 kB and which most nodes never need. WAKE
 * and AWAKE are the last bytes that each side sends before HTTP/2.
 */
export class Standby {
  readonly #socket: Socket;
  readonly #side: StandbyOptions['side'];
  readonly #deps: StandbyDeps;
  readonly #pinging: Timer;
  #onPong: (() => void) | undefined;
  /** No ping is sent before this monotonic time. */
  #quietUntilMs = 0;
  #pendingWrites = 0;
  #hasSentLast = false;
  #hasReadLast = false;

  constructor(socket: Socket, { side, limits }: StandbyOptions, deps: StandbyDeps) {
    this.#socket = socket;
    this.#side = side;
    this.#deps = deps;
    // While the link is waking, no ping is sent, but its timeout still runs and so limits the wait.
    const ping = (onPong: () => void): void => {
      this.#onPong = onPong;
      if (deps.clock.monotonic() < this.#quietUntilMs) onPong();
      else this.#send(StandbyByte.ping);
    };
    this.#pinging = startPinging(ping, limits, deps.clock, () => deps.onLost());
    // An error also closes the socket.
    socket.on('error', ignore).on('readable', this.#read).on('end', this.close).on('close', this.#onClose);
    // Bytes that arrived with the end of the handshake cause no further event.
    this.#read();
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  /** Tells the peer to start HTTP/2. Only the first call has an effect. */
  wake(): void {
    this.#send(this.#side === 'caller' ? StandbyByte.wake : StandbyByte.awake);
    this.#hasSentLast = true;
  }

  readonly close = (): void => void this.#socket.destroy();

  readonly #onClose = (): void => {
    this.#pinging.cancel();
    this.#deps.onClose();
  };

  readonly #read = (): void => {
    while (this.isOpen && !this.#hasReadLast) {
      const chunk = this.#socket.read() as Buffer | null;
      if (chunk === null) return;
      this.#receive(chunk);
    }
  };

  #receive(chunk: Buffer): void {
    const end = chunk.findIndex((byte) => !KEEP_ALIVE.has(byte));
    const pings = end === -1 ? chunk : chunk.subarray(0, end);
    const { clock, meter } = this.#deps;
    const isPeerBusy = this.#side === 'callee' && pings.includes(StandbyByte.busyPong);
    if (isPeerBusy) this.#quietUntilMs = clock.monotonic() + BUSY_PAUSE_MS;
    if (isPeerBusy || pings.includes(StandbyByte.pong)) this.#onPong?.();
    if (pings.includes(StandbyByte.ping) && this.#socket.writableLength < MAX_UNSENT_BYTES) {
      const isBusy = this.#side === 'caller' && meter.sessions('reverse') > BUSY_LINKS;
      this.#send(isBusy ? StandbyByte.busyPong : StandbyByte.pong);
    }
    if (end === -1) return;
    const isLast =
      this.#side === 'caller' ? chunk[end] === StandbyByte.awake && this.#hasSentLast : chunk[end] === StandbyByte.wake;
    if (!isLast) {
      meter.frameRefused('malformed');
      this.close();
      return;
    }
    this.#hasReadLast = true;
    // HTTP/2 begins with what is left in the socket's buffer.
    if (end + 1 < chunk.length) this.#socket.unshift(chunk.subarray(end + 1));
    this.wake();
    this.#handOverIfFlushed();
  }

  #send(byte: number): void {
    if (this.#hasSentLast || !this.#socket.writable) return;
    this.#pendingWrites += 1;
    this.#socket.write(Buffer.of(byte), (error) => {
      this.#pendingWrites -= 1;
      if (error) this.close();
      else this.#handOverIfFlushed();
    });
  }

  /** HTTP/2 must not see the completion of an earlier write, see `HandshakeChannel.flushed`. */
  #handOverIfFlushed(): void {
    if (!this.#hasReadLast || this.#pendingWrites > 0 || !this.#socket.writable) return;
    this.#pinging.cancel();
    this.#socket.off('readable', this.#read).off('end', this.close).off('close', this.#onClose);
    this.#deps.onAwake();
  }
}

const ignore = (): void => undefined;
