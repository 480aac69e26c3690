import type { Writable } from 'node:stream';

/**
 * Frame types. A request is one message. A reply is one message or a failure. A stream is any number of messages or
 * bytes, followed by an end or a failure; otherwise it was interrupted.
 */
export const FrameKind = { message: 0, bytes: 1, failure: 2, end: 3 } as const;
export type FrameKind = (typeof FrameKind)[keyof typeof FrameKind];

/** Type (1 byte), payload length (4 bytes, big-endian), payload. */
const FRAME_HEADER_BYTES = 5;

/** Maximum size of a request, reply or item in bytes. Checked in the header, before any of the payload is stored. */
export const MAX_MESSAGE_BYTES = 4 * 1024 * 1024;
/** A failure only contains a code and a message. */
const MAX_FAILURE_BYTES = 64 * 1024;

/** Maximum payload size of each frame type. */
const LIMITS = [MAX_MESSAGE_BYTES, MAX_MESSAGE_BYTES, MAX_FAILURE_BYTES, 0] as const;

const EMPTY = Buffer.alloc(0);

export type FrameProblem = 'too-large' | 'malformed';

/** @returns the frame, or `undefined` if the text is too large */
export function encodeTextFrame(kind: FrameKind, text: string): Buffer | undefined {
  const length = Buffer.byteLength(text);
  if (length > LIMITS[kind]) return undefined;
  const frame = Buffer.allocUnsafe(FRAME_HEADER_BYTES + length);
  writeHeader(frame, kind, length);
  frame.write(text, FRAME_HEADER_BYTES);
  return frame;
}

/** The header of a frame whose payload is written separately. */
export function encodeFrameHeader(kind: FrameKind, length: number): Buffer {
  const header = Buffer.allocUnsafe(FRAME_HEADER_BYTES);
  writeHeader(header, kind, length);
  return header;
}

/** @returns the headers and payloads of as many frames as these bytes need */
export function encodeByteFrames(bytes: Uint8Array): readonly Uint8Array[] {
  const parts: Uint8Array[] = [];
  for (let at = 0; at < bytes.length; at += MAX_MESSAGE_BYTES) {
    const piece = bytes.subarray(at, at + MAX_MESSAGE_BYTES);
    parts.push(encodeFrameHeader(FrameKind.bytes, piece.length), piece);
  }
  return parts;
}

/**
 * Collects writes until the stream is uncorked or ended, at most for this turn of the event loop. Otherwise, the second
 * frame would wait until the first has been sent, and take another turn and another packet.
 */
export function corkForTurn(stream: Writable): void {
  stream.cork();
  setImmediate(() => stream.uncork());
}

function writeHeader(frame: Buffer, kind: FrameKind, length: number): void {
  frame[0] = kind;
  frame.writeUInt32BE(length, 1);
}

/**
 * Splits a byte stream into frames. Byte payloads are passed on immediately, without copying them or preserving their
 * boundaries. All other payloads are collected completely. Never throws, and accepts nothing after an error.
 */
export class FrameDecoder {
  readonly #allowed: readonly FrameKind[];
  readonly #onFrame: (kind: FrameKind, payload: Buffer) => void;
  /** Not from the pool: each open stream would keep a slab of 8 KiB alive. */
  readonly #header = Buffer.alloc(FRAME_HEADER_BYTES);
  #headerBytes = 0;
  #kind: FrameKind = FrameKind.message;
  #payload = EMPTY;
  #filled = 0;
  #missing = 0;
  #closed = false;

  /** @param allowed - accepted frame types; all others are malformed */
  constructor(allowed: readonly FrameKind[], onFrame: (kind: FrameKind, payload: Buffer) => void) {
    this.#allowed = allowed;
    this.#onFrame = onFrame;
  }

  /** Memory that an unfinished frame holds. */
  get bufferedBytes(): number {
    return this.#payload.length;
  }

  /** Treats all further data as malformed, because the last frame has been received. */
  close(): void {
    this.#closed = true;
    this.#payload = EMPTY;
  }

  push(chunk: Buffer): FrameProblem | undefined {
    let at = 0;
    while (at < chunk.length) {
      if (this.#closed) return 'malformed';
      if (this.#headerBytes < FRAME_HEADER_BYTES) {
        const taken = chunk.copy(this.#header, this.#headerBytes, at, at + FRAME_HEADER_BYTES - this.#headerBytes);
        this.#headerBytes += taken;
        at += taken;
        if (this.#headerBytes < FRAME_HEADER_BYTES) return undefined;
        const problem = this.#startFrame();
        if (problem !== undefined) {
          this.#closed = true;
          return problem;
        }
        if (this.#missing > 0) continue;
      }
      const piece = chunk.subarray(at, at + this.#missing);
      at += piece.length;
      this.#missing -= piece.length;
      this.#take(piece);
    }
    return undefined;
  }

  #startFrame(): FrameProblem | undefined {
    const kind = this.#header[0] as FrameKind;
    if (!this.#allowed.includes(kind)) return 'malformed';
    this.#kind = kind;
    this.#missing = this.#header.readUInt32BE(1);
    return this.#missing > LIMITS[kind] ? 'too-large' : undefined;
  }

  #take(piece: Buffer): void {
    const isWhole = this.#missing === 0;
    if (isWhole) this.#headerBytes = 0;
    if (this.#kind === FrameKind.bytes) {
      if (piece.length > 0) this.#onFrame(this.#kind, piece);
      return;
    }
    if (isWhole && this.#filled === 0) {
      this.#onFrame(this.#kind, piece);
      return;
    }
    this.#keep(piece);
    if (!isWhole) return;
    const payload = this.#payload.subarray(0, this.#filled);
    this.#payload = EMPTY;
    this.#filled = 0;
    this.#onFrame(this.#kind, payload);
  }

  /** The buffer grows with the received data, not with the declared size or the number of chunks. */
  #keep(piece: Buffer): void {
    const needed = this.#filled + piece.length;
    if (needed > this.#payload.length) {
      const grown = Buffer.allocUnsafe(
        Math.min(needed + this.#missing, Math.max(needed, 2 * this.#payload.length, 4096)),
      );
      this.#payload.copy(grown, 0, 0, this.#filled);
      this.#payload = grown;
    }
    piece.copy(this.#payload, this.#filled);
    this.#filled = needed;
  }
}
