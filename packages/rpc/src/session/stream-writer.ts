import { Gate } from '@steppe/runtime';
import type { Http2Session, Http2Stream } from 'node:http2';
import { STREAM_WINDOW_BYTES } from './session-settings.js';

/** The bytes that a stream may write before it has to wait for a turn. Most calls fit into this, so they never wait. */
const FIRST_ALLOWANCE_BYTES = 64 * 1024;
const MIN_ALLOWANCE_BYTES = 4 * 1024;

/** The writers that wait for a turn. A session has an entry only while its next round is due. */
const WAITING = new WeakMap<Http2Session, Set<StreamWriter>>();

/**
 * Writes to one stream, in turns with the others of its session. Newer versions of Node.js send the data of the oldest
 * stream first, so a heartbeat would wait for all large messages that Node.js has been given.
 */
export class StreamWriter {
  readonly #stream: Http2Stream;
  readonly #onSent: () => void;
  readonly #gate = new Gate();
  /** Data that waits for a turn. */
  readonly #backlog: Uint8Array[] = [];
  /**
   * The bytes that this writer keeps in memory. A slice retains its whole buffer, so the count falls only when
   * everything has been sent.
   */
  #heldBytes = 0;
  #allowance = FIRST_ALLOWANCE_BYTES;
  #isEnding = false;

  /** @param onSent - called when {@link bufferedBytes} may have fallen */
  constructor(stream: Http2Stream, onSent: () => void) {
    this.#stream = stream;
    this.#onSent = onSent;
  }

  get bufferedBytes(): number {
    return Math.max(this.#heldBytes, this.#stream.writableLength);
  }

  /** @returns whether there is room for more */
  write(parts: readonly Uint8Array[]): boolean {
    this.#backlog.push(...parts);
    this.#flush();
    if (this.#backlog.length === 0) return !this.#stream.writableNeedDrain;
    for (const part of parts) this.#heldBytes += part.length;
    return false;
  }

  /** Resolves when everything has been sent, or when nothing more can be written. */
  waitForRoom(): Promise<void> {
    this.#gate.shut();
    return this.#gate.passed();
  }

  /** Ends the stream after this frame. */
  end(frame: Uint8Array): void {
    this.#gate.close();
    this.#isEnding = true;
    if (this.#backlog.length === 0 && frame.length <= this.#allowance) this.#stream.end(frame);
    else this.write([frame]);
  }

  /**
   * Ends the stream and drops the backlog, even in the middle of a frame. Use it when the other side has stopped
   * reading.
   */
  cutOff(): void {
    this.#gate.close();
    this.#backlog.length = 0;
    if (this.#stream.writable) this.#stream.end();
  }

  #flush(): void {
    const stream = this.#stream;
    if (!stream.writable) return;
    stream.cork();
    while (this.#allowance > 0) {
      const part = this.#backlog.shift();
      if (part === undefined) break;
      const isWhole = part.length <= this.#allowance;
      if (!isWhole) this.#backlog.unshift(part.subarray(this.#allowance));
      const piece = isWhole ? part : part.subarray(0, this.#allowance);
      this.#allowance -= piece.length;
      stream.write(piece, this.#onWritten);
    }
    stream.uncork();
    if (this.#backlog.length > 0) this.#queueUp();
    else if (this.#isEnding) stream.end();
  }

  readonly #onWritten = (): void => {
    if (this.#backlog.length > 0) this.#queueUp();
    else if (this.#stream.writableLength === 0) {
      this.#heldBytes = 0;
      this.#gate.open();
    }
    this.#onSent();
  };

  /**
   * Queues this writer for a turn, unless its stream has unsent data. A stalled reader therefore takes no capacity from
   * other streams.
   */
  #queueUp(): void {
    const { session, writableLength } = this.#stream;
    if (session === undefined || writableLength > 0) return;
    const waiting = WAITING.get(session) ?? new Set();
    if (waiting.size === 0) {
      WAITING.set(session, waiting);
      whenWindowIsOpen(session, (bytes) => {
        WAITING.delete(session);
        const share = Math.min(STREAM_WINDOW_BYTES, Math.max(MIN_ALLOWANCE_BYTES, Math.floor(bytes / waiting.size)));
        for (const writer of waiting) {
          writer.#allowance = share;
          writer.#flush();
        }
      });
    }
    waiting.add(this);
  }
}

/**
 * Reports the free space in a session's window as soon as there is any, because no earlier data is waiting for it then.
 * Node.js has no event for this, so pings pace the checks. A closing session accepts no pings, and is reported to have
 * no space.
 */
function whenWindowIsOpen(session: Http2Session, onOpen: (bytes: number) => void): void {
  setImmediate(() => {
    const bytes = session.state.remoteWindowSize ?? 0;
    if (bytes > 0 || session.destroyed) onOpen(bytes);
    else session.ping((error) => (error === null ? whenWindowIsOpen(session, onOpen) : onOpen(0)));
  });
}
