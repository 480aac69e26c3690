import type { Clock, Timer } from '@steppe/runtime';
import { HEARTBEAT, encodeFrame } from '../wire/frame.js';
import type { GatedSink } from './gated-sink.js';

/** Payload bytes of a full frame. */
const FRAME_BYTES = 1_024;
/** Maximum delay of a partial frame, measured by a timer that starts with the stream. */
const FLUSH_MS = 200;
const HEARTBEAT_MS = 1_000;

export interface FrameWriterOptions {
  /** Sends payloads without frames and heartbeats. */
  readonly plain: boolean;
  /** Event name in each frame; empty for none. */
  readonly fileEvent: string;
  /**
   * Ends frames at character boundaries, for readers that decode each one separately. Differs from Nomad, which splits
   * anywhere. Only for valid UTF-8.
   */
  readonly wholeCharacters: boolean;
}

export interface FrameWriterDeps {
  readonly clock: Clock;
  readonly out: GatedSink;
}

/**
 * Splits bytes into frames and writes them: full frames immediately, partial ones every 200 ms, and a heartbeat every
 * second regardless of other data. Writes nothing, not even heartbeats, while the reader is blocked.
 */
export class FrameWriter {
  readonly #options: FrameWriterOptions;
  readonly #out: GatedSink;
  readonly #timers: Timer[];
  readonly #buffer = Buffer.alloc(FRAME_BYTES);
  #length = 0;
  /** Whether any bytes arrived since the last flush. */
  #begun = false;
  #offset = 0;

  constructor(options: FrameWriterOptions, { clock, out }: FrameWriterDeps) {
    this.#options = options;
    this.#out = out;
    this.#timers = [clock.setTicker(FLUSH_MS, () => this.flush())];
    if (!options.plain) this.#timers.push(clock.setTicker(HEARTBEAT_MS, () => out.write(HEARTBEAT)));
  }

  /** Adds all bytes; resolves when the reader can accept more or has disconnected. See {@link add}. */
  async write(bytes: Uint8Array, offset: number): Promise<void> {
    const { gate } = this.#out;
    for (let at = 0; !gate.isClosed && (at < bytes.length || !gate.isOpen); at = this.add(bytes, at, offset))
      if (!gate.isOpen) await gate.passed();
  }

  /** Writes the last bytes. */
  async end(): Promise<void> {
    await this.#out.gate.passed();
    this.flush();
  }

  /**
   * Adds the bytes from position `from` until all are used or the reader is blocked.
   * @param offset - the offset of a frame that starts with these bytes; later frames of the same burst continue from it
   * @returns the position reached; call again from there when the reader is unblocked
   */
  add(bytes: Uint8Array, from: number, offset: number): number {
    let at = from;
    while (at < bytes.length && this.#out.gate.isOpen) {
      if (!this.#begun) {
        this.#begun = true;
        this.#offset = offset;
      }
      const taken = Math.min(FRAME_BYTES - this.#length, bytes.length - at);
      this.#buffer.set(bytes.subarray(at, at + taken), this.#length);
      this.#length += taken;
      at += taken;
      if (this.#length === FRAME_BYTES) this.#offset += this.#emit();
    }
    return at;
  }

  /** Ends the burst: writes the buffered bytes and resets the offset. Does nothing while the reader is blocked. */
  flush(): void {
    if (!this.#begun || !this.#out.gate.isOpen) return;
    // Nomad: after a burst that filled its frames exactly, the timer sends a frame without data.
    if (this.#length > 0 || (this.#options.fileEvent !== '' && !this.#options.plain)) this.#emit();
    this.#begun = this.#length > 0;
    this.#offset = 0;
  }

  /** Stops the timers. */
  close(): void {
    for (const timer of this.#timers) timer.cancel();
  }

  /** Writes the buffer except for an incomplete last character. Returns the number of bytes written. */
  #emit(): number {
    const end = this.#options.wholeCharacters ? lastBoundary(this.#buffer, this.#length) : this.#length;
    // Copied, because the sink may keep the data while the buffer is reused.
    const data = Buffer.from(this.#buffer.subarray(0, end));
    this.#buffer.copyWithin(0, end, this.#length);
    this.#length -= end;
    this.#out.write(
      this.#options.plain ? data : encodeFrame({ data, fileEvent: this.#options.fileEvent, offset: this.#offset }),
    );
    return end;
  }
}

/** The end of the last complete character in the first `length` bytes of UTF-8 text. */
function lastBoundary(bytes: Uint8Array, length: number): number {
  for (let start = length - 1; start >= Math.max(0, length - 4); start -= 1) {
    const lead = bytes[start] ?? 0;
    if (lead < 0x80) return length;
    if (lead < 0xc0) continue;
    const size = lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
    return start + size > length ? start : length;
  }
  return length;
}
