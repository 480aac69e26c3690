import {
  MEMBERLIST_TYPE,
  readAck,
  readError,
  readPing,
  readPushPullHeader,
  readPushPullNode,
  readUserHeader,
  type PushPullHeader,
} from './memberlist-codec.js';
import type { PushPullNode, StreamMessage } from './memberlist-message.js';
import { MsgpackReader } from './msgpack-reader.js';
import { rejected, type WireRejection, type WireRejectionReason } from './wire-rejection.js';

/** Maximum size of a header, a node entry or a small message. Those of serf agents are far smaller. */
export const MAX_ENTRY_BYTES = 16_384;

export interface StreamBodyLimits {
  /** Maximum number of node entries in one push/pull. */
  readonly maxNodes: number;
  /** Maximum size of the user state or of a user message. */
  readonly maxUserBytes: number;
}

/**
 * Decodes one unwrapped stream message incrementally, reading each byte only once. Between calls, the bytes may move to
 * a larger buffer but must not change.
 */
export class StreamBody {
  readonly #limits: StreamBodyLimits;
  readonly #typeAt: number;
  /** Offset of the next element. */
  #at: number;
  /** Minimum number of bytes before another attempt is worthwhile. */
  #needed: number;
  #rejection: WireRejection | undefined;
  #header: PushPullHeader | undefined;
  #nodesLeft = 0;
  readonly #nodes: PushPullNode[] = [];
  #userBytes: number | undefined;

  /** @param start - offset of the type byte */
  constructor(start: number, limits: StreamBodyLimits) {
    this.#limits = limits;
    this.#typeAt = start;
    this.#at = start + 1;
    this.#needed = start + 1;
  }

  /**
   * @param bytes - all bytes received so far, from the start
   * @returns `undefined` until the message is complete
   */
  read(bytes: Uint8Array, end: number): StreamMessage | WireRejection | undefined {
    if (end < this.#needed) return undefined;
    return this.#readMessage(bytes, end) ?? this.#rejection;
  }

  #readMessage(bytes: Uint8Array, end: number): StreamMessage | undefined {
    switch (bytes[this.#typeAt]) {
      case MEMBERLIST_TYPE.ping:
        return this.#readNext(bytes, end, readPing);
      case MEMBERLIST_TYPE.ack:
        return this.#readNext(bytes, end, readAck);
      case MEMBERLIST_TYPE.error:
        return this.#readNext(bytes, end, readError);
      case MEMBERLIST_TYPE.user:
        return this.#readUser(bytes, end);
      case MEMBERLIST_TYPE.pushPull:
        return this.#readPushPull(bytes, end);
      default:
        this.#reject('unknown-type');
        return undefined;
    }
  }

  #readUser(bytes: Uint8Array, end: number): StreamMessage | undefined {
    this.#userBytes ??= this.#readNext(bytes, end, readUserHeader);
    const payload = this.#readTail(bytes, end, this.#userBytes);
    return payload && { type: 'user', payload };
  }

  #readPushPull(bytes: Uint8Array, end: number): StreamMessage | undefined {
    if (this.#header === undefined) {
      const header = this.#readNext(bytes, end, readPushPullHeader);
      if (header === undefined) return undefined;
      if (header.nodes > this.#limits.maxNodes) {
        this.#reject('too-large');
        return undefined;
      }
      this.#header = header;
      this.#nodesLeft = header.nodes;
    }
    for (; this.#nodesLeft > 0; this.#nodesLeft -= 1) {
      const node = this.#readNext(bytes, end, readPushPullNode);
      if (this.#rejection !== undefined || this.#needed > end) return undefined;
      if (node !== undefined) this.#nodes.push(node);
    }
    const userState = this.#readTail(bytes, end, this.#header.userStateBytes);
    return userState && { type: 'push-pull', join: this.#header.join, nodes: this.#nodes, userState };
  }

  /** Returns the bytes at the end of a message, whose length was announced. They share memory with `bytes`. */
  #readTail(bytes: Uint8Array, end: number, length: number | undefined): Uint8Array | undefined {
    if (length === undefined) return undefined;
    if (length > this.#limits.maxUserBytes) {
      this.#reject('too-large');
      return undefined;
    }
    this.#needed = this.#at + length;
    return end < this.#needed ? undefined : bytes.subarray(this.#at, this.#needed);
  }

  /** Reads the next element if it is complete. Otherwise, either `#needed` exceeds `end` or the message is rejected. */
  #readNext<T>(bytes: Uint8Array, end: number, read: (reader: MsgpackReader) => T): T | undefined {
    const reader = new MsgpackReader(bytes, this.#at, end);
    const value = read(reader);
    if (reader.failure === undefined) {
      this.#at = reader.position;
      return value;
    }
    if (reader.failure !== 'truncated') this.#reject(reader.failure);
    else if (reader.needed - this.#at > MAX_ENTRY_BYTES) this.#reject('too-large');
    else this.#needed = reader.needed;
    return undefined;
  }

  #reject(reason: WireRejectionReason): void {
    this.#rejection = rejected(reason);
  }
}
