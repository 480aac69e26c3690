import type { LocalKeyring } from '../keyring/local-keyring.js';
import { ByteAccumulator } from './byte-accumulator.js';
import { compressIfSmaller, decompressBody } from './compression.js';
import { decrypt, encrypt, encryptedLength, randomNonce, type EncryptionVersion } from './encryption.js';
import { Label } from './label.js';
import { MEMBERLIST_TYPE, encodeStreamMessage } from './memberlist-codec.js';
import type { StreamMessage } from './memberlist-message.js';
import { MsgpackReader } from './msgpack-reader.js';
import { MAX_ENTRY_BYTES, StreamBody, type StreamBodyLimits } from './stream-body.js';
import type { WireDeps, WireOptions } from './wire-options.js';
import { rejected, type WireRejection, type WireRejectionReason } from './wire-rejection.js';

/** `request` is sent by the dialler, `reply` by the listener. Only a request has a label. */
export type StreamDirection = 'request' | 'reply';

/** Maximum size of an encrypted frame, of user state and of a user message that serf agents accept. */
export const MAX_STREAM_BYTES = 20 * 1024 * 1024;
/** Maximum size of a message after decompression. */
const MAX_MESSAGE_BYTES = 2 * MAX_STREAM_BYTES;
/**
 * Differs from memberlist, which allows 1,048,576. Here, a list of that many minimal entries would take hundreds of
 * megabytes.
 */
const MAX_NODES = 131_072;
/** Type byte and length of an encrypted frame. */
const FRAME_HEADER_BYTES = 5;

export interface StreamCodecOptions extends WireOptions {
  /** Maximum size of a message after decompression. Default and upper limit: 40 MiB. */
  readonly maxMessageBytes?: number;
  /** Maximum number of node entries in a push/pull. Default: 131,072. */
  readonly maxNodes?: number;
}

/**
 * Encodes messages for streams and decodes them. Wrappers from the outside in: label (requests only), encrypted frame,
 * compression, message.
 */
export class StreamCodec {
  readonly #settings: StreamSettings;
  readonly #compression: boolean;
  readonly #verifyOutgoing: boolean;
  readonly #encryptionVersion: EncryptionVersion;
  readonly #nonce: () => Uint8Array;

  /** @throws RangeError for a label beyond 255 bytes */
  constructor(options: StreamCodecOptions, { nonce = randomNonce }: WireDeps = {}) {
    this.#settings = {
      label: new Label(options.label ?? ''),
      keyring: options.keyring,
      verifyIncoming: options.verifyIncoming,
      maxMessageBytes: Math.min(MAX_MESSAGE_BYTES, options.maxMessageBytes ?? MAX_MESSAGE_BYTES),
      limits: { maxNodes: options.maxNodes ?? MAX_NODES, maxUserBytes: MAX_STREAM_BYTES },
    };
    this.#compression = options.compression;
    this.#verifyOutgoing = options.verifyOutgoing;
    this.#encryptionVersion = options.encryptionVersion ?? 1;
    this.#nonce = nonce;
  }

  /**
   * Encodes all bytes of one direction of a stream. Peers reject more than {@link MAX_STREAM_BYTES}, which the caller
   * must check.
   * @throws RangeError for a number out of range, or a node without versions
   */
  encode(message: StreamMessage, direction: StreamDirection): Uint8Array {
    const { label, keyring } = this.#settings;
    let bytes = encodeStreamMessage(message);
    if (this.#compression) {
      const smaller = compressIfSmaller(bytes);
      if (smaller !== bytes) bytes = smaller.slice();
    }
    if (keyring !== undefined && this.#verifyOutgoing) bytes = this.#frame(bytes, keyring);
    return direction === 'request' ? label.add(bytes) : bytes;
  }

  #frame(bytes: Uint8Array, keyring: LocalKeyring): Uint8Array {
    const version = this.#encryptionVersion;
    const length = encryptedLength(bytes.length, version);
    const frame = new Uint8Array(FRAME_HEADER_BYTES + length);
    frame[0] = MEMBERLIST_TYPE.encrypt;
    new DataView(frame.buffer).setUint32(1, length);
    const aad = frameAad(frame, 0, this.#settings.label);
    frame.set(encrypt(bytes, { key: keyring.primary, aad, version, nonce: this.#nonce() }), FRAME_HEADER_BYTES);
    return frame;
  }

  /**
   * Decodes one message from a stream.
   * @param onResult - called at most once, from within {@link StreamReader.push}. The message may share memory with the
   * stream's buffer, which is no longer used for anything else
   */
  reader(direction: StreamDirection, onResult: (result: StreamMessage | WireRejection) => void): StreamReader {
    return new StreamReader(this.#settings, direction, onResult);
  }
}

interface StreamSettings {
  readonly label: Label;
  readonly keyring: LocalKeyring | undefined;
  readonly verifyIncoming: boolean;
  readonly maxMessageBytes: number;
  readonly limits: StreamBodyLimits;
}

/** The frame header and the label, whose own header is only included in one direction. */
function frameAad(bytes: Uint8Array, start: number, label: Label): Uint8Array {
  const aad = new Uint8Array(FRAME_HEADER_BYTES + label.bytes.length);
  aad.set(bytes.subarray(start, start + FRAME_HEADER_BYTES));
  aad.set(label.bytes, FRAME_HEADER_BYTES);
  return aad;
}

/** A rejection that the listener reports to the dialler. */
function explained(reason: WireRejectionReason, errorReply: string): WireRejection {
  return { type: 'rejected', reason, errorReply };
}

/**
 * Collects the chunks of one stream until they form a complete message. Does not wait for the end of the stream, which
 * the peer keeps open for the reply, and ignores everything after the message.
 */
export class StreamReader {
  readonly #settings: StreamSettings;
  readonly #direction: StreamDirection;
  readonly #onResult: (result: StreamMessage | WireRejection) => void;
  readonly #received = new ByteAccumulator();
  /** Offset after the label; `undefined` until the label is complete. */
  #start: number | undefined;
  #body: StreamBody | undefined;
  /** Minimum number of bytes before another attempt is worthwhile. */
  #needed = 0;
  #done = false;

  constructor(
    settings: StreamSettings,
    direction: StreamDirection,
    onResult: (result: StreamMessage | WireRejection) => void,
  ) {
    this.#settings = settings;
    this.#direction = direction;
    this.#onResult = onResult;
  }

  /** Copies `chunk`. */
  push(chunk: Uint8Array): void {
    if (this.#done || chunk.length === 0) return;
    this.#received.push(chunk);
    if (this.#received.length < this.#needed) return;
    const result = this.#read(this.#received.bytes, this.#received.length);
    if (result === undefined) return;
    this.#done = true;
    this.#received.release();
    this.#onResult(result);
  }

  #read(bytes: Uint8Array, end: number): StreamMessage | WireRejection | undefined {
    this.#start ??= this.#direction === 'reply' ? 0 : this.#afterLabel(bytes, end);
    if (this.#start === undefined) return undefined;
    if (this.#start === -1) return rejected('label');
    if (end === this.#start) return undefined;
    if (this.#body !== undefined) return this.#readPlain(bytes, end);

    const { keyring, verifyIncoming } = this.#settings;
    if (bytes[this.#start] === MEMBERLIST_TYPE.encrypt) {
      if (keyring !== undefined) return this.#readFrame(bytes, this.#start, end, keyring);
      return explained('encryption-not-configured', 'the message is encrypted, and encryption is not configured here');
    }
    if (keyring !== undefined && verifyIncoming) {
      return explained('encryption', 'the message is not encrypted, and encryption is required here');
    }
    if (bytes[this.#start] === MEMBERLIST_TYPE.compress) return this.#readCompressed(bytes, this.#start, end, false);
    this.#body = new StreamBody(this.#start, this.#settings.limits);
    return this.#readPlain(bytes, end);
  }

  /** @returns -1 for a different label, `undefined` if more bytes are needed */
  #afterLabel(bytes: Uint8Array, end: number): number | undefined {
    const { label } = this.#settings;
    const matches = label.matches(bytes, end);
    if (matches === 'incomplete') return undefined;
    return matches ? label.header.length : -1;
  }

  #readPlain(bytes: Uint8Array, end: number): StreamMessage | WireRejection | undefined {
    const result = this.#body?.read(bytes, end);
    if (result === undefined && end > this.#settings.maxMessageBytes) return rejected('too-large');
    return result;
  }

  #readFrame(
    bytes: Uint8Array,
    start: number,
    end: number,
    keyring: LocalKeyring,
  ): StreamMessage | WireRejection | undefined {
    const blockStart = start + FRAME_HEADER_BYTES;
    this.#needed = blockStart;
    if (end < blockStart) return undefined;
    const length = new DataView(bytes.buffer, bytes.byteOffset).getUint32(start + 1);
    if (length > MAX_STREAM_BYTES) return explained('too-large', 'the encrypted message is larger than the limit');
    this.#needed = blockStart + length;
    if (end < this.#needed) return undefined;
    const block = bytes.subarray(blockStart, this.#needed);
    const plain = decrypt(block, keyring.keys, frameAad(bytes, start, this.#settings.label));
    if (plain === undefined) return explained('encryption', 'no key installed here decrypts the message');
    if (plain[0] === MEMBERLIST_TYPE.compress) return this.#readCompressed(plain, 0, plain.length, true);
    return this.#readWhole(plain);
  }

  /** @param complete - whether no more data can follow */
  #readCompressed(
    bytes: Uint8Array,
    start: number,
    end: number,
    complete: boolean,
  ): StreamMessage | WireRejection | undefined {
    const reader = new MsgpackReader(bytes, start + 1, end);
    const output = decompressBody(reader, this.#settings.maxMessageBytes);
    if (!('reason' in output)) return this.#readWhole(output);
    if (reader.failure === undefined) return explained(output.reason, 'the compressed message cannot be expanded');
    if (reader.failure !== 'truncated' || complete) return output;
    // Everything before the compressed bytes is read again with every chunk, so it must be short.
    const isTooLarge = reader.position - start > MAX_ENTRY_BYTES || reader.needed > this.#settings.maxMessageBytes;
    this.#needed = reader.needed;
    return isTooLarge ? rejected('too-large') : undefined;
  }

  #readWhole(bytes: Uint8Array): StreamMessage | WireRejection {
    if (bytes.length === 0) return rejected('empty');
    return new StreamBody(0, this.#settings.limits).read(bytes, bytes.length) ?? rejected('truncated');
  }
}
