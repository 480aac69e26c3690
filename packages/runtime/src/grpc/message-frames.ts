import { GrpcError, GrpcStatus } from './grpc-error.js';

/** One byte for compression, which is not used, and four for the length. */
const HEADER_BYTES = 5;
/** Larger messages are rejected before they are received. */
const MAX_MESSAGE_BYTES = 64 * 1_024 * 1_024;

export function frame(message: Buffer): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt32BE(message.length, 1);
  return Buffer.concat([header, message]);
}

/** Assembles messages from the chunks that arrive. */
export class FrameReader {
  readonly #maxBytes: number;
  #chunks: Buffer[] = [];
  #bytes = 0;
  /** Number of bytes needed before a message can be read. */
  #needed = HEADER_BYTES;

  constructor(maxBytes = MAX_MESSAGE_BYTES) {
    this.#maxBytes = maxBytes;
  }

  /** @returns the messages that are now complete @throws GrpcError for one that is too large or compressed */
  push(chunk: Buffer): readonly Buffer[] {
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
    if (this.#bytes < this.#needed) return [];
    const messages: Buffer[] = [];
    let rest = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks);
    for (this.#needed = HEADER_BYTES; rest.length >= HEADER_BYTES; this.#needed = HEADER_BYTES) {
      this.#needed = HEADER_BYTES + lengthOf(rest, this.#maxBytes);
      if (rest.length < this.#needed) break;
      messages.push(rest.subarray(HEADER_BYTES, this.#needed));
      rest = rest.subarray(this.#needed);
    }
    this.#chunks = rest.length === 0 ? [] : [rest];
    this.#bytes = rest.length;
    return messages;
  }
}

function lengthOf(header: Buffer, maxBytes: number): number {
  if (header[0] !== 0) throw new GrpcError(GrpcStatus.internal, 'received a compressed message');
  const length = header.readUInt32BE(1);
  if (length <= maxBytes) return length;
  const message = `received a message of ${length} bytes, more than ${maxBytes}`;
  throw new GrpcError(GrpcStatus.resourceExhausted, message);
}
