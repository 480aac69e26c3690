import { decodeText } from './text.js';
import type { WireRejectionReason } from './wire-rejection.js';

const MAX_DEPTH = 16;
/** Maximum number of items in one map or list. */
const MAX_ITEMS = 1_048_576;
/** Up to this size, typed arrays are stored on the heap, and a loop copies them faster than native code. */
const SHORT_BYTES = 64;
/** Medium-sized copies share a slab, because a separate allocation takes several times as long as the copy. */
const MEDIUM_BYTES = 512;
const SLAB_BYTES = 4096;
let slab = new Uint8Array(SLAB_BYTES);
let slabUsed = 0;
const NO_BYTES = new Uint8Array(0);

const UINT32_MAX = 0xffff_ffff;

/**
 * Reads the old msgpack dialect of memberlist and serf; the caller specifies the next type. Accepts everything that
 * serf agents accept: nil as the zero value of any type, signed forms of non-negative numbers, str8 and bin, and
 * integers for floats and booleans.
 *
 * A failure is permanent: every later read immediately returns a zero value, so callers only check {@link failure}
 * once, at the end. Memory is never reserved for a declared length or count beyond the bytes that have been received.
 */
export class MsgpackReader {
  readonly #bytes: Uint8Array;
  readonly #end: number;
  #view: DataView | undefined;
  #at: number;
  #needed = 0;
  #failure: WireRejectionReason | undefined;

  /**
   * Reads `bytes` from `start` to before `end`. Unless stated otherwise, returned values share no memory with `bytes`.
   */
  constructor(bytes: Uint8Array, start = 0, end = bytes.length) {
    this.#bytes = bytes;
    this.#at = start;
    this.#end = end;
  }

  /** The entire underlying input. */
  get source(): Uint8Array {
    return this.#bytes;
  }

  /** Why reading failed; `undefined` if it has not. */
  get failure(): WireRejectionReason | undefined {
    return this.#failure;
  }

  /** Offset of the next read, or of the failure. */
  get position(): number {
    return this.#at;
  }

  /** Offset at which reading must end. */
  get end(): number {
    return this.#end;
  }

  /** Skips bytes with a known meaning. They must exist. */
  advance(bytes: number): void {
    this.#take(bytes);
  }

  /** After `truncated`: the offset up to which `bytes` must extend before another attempt can succeed. */
  get needed(): number {
    return this.#needed;
  }

  fail(reason: WireRejectionReason): void {
    this.#failure ??= reason;
  }

  bool(): boolean {
    const form = this.#readByte();
    if (form === 0xc3 || form === 0x01) return true;
    if (form !== 0xc2 && form !== 0x00 && form !== 0xc0) this.fail('malformed');
    return false;
  }

  uint8(): number {
    return this.#readUnsigned(0xff);
  }

  uint16(): number {
    return this.#readUnsigned(0xffff);
  }

  uint32(): number {
    return this.#readUnsigned(UINT32_MAX);
  }

  /** A Lamport time or a count: 0 to 2^53 - 1. */
  uint53(): number {
    return this.#readUnsigned(Number.MAX_SAFE_INTEGER);
  }

  /** A Go int64 of which only the magnitude matters. Beyond 2^53, returns the nearest double. */
  int64(): number {
    return this.#readInteger(this.#readByte());
  }

  float(): number {
    const form = this.#readByte();
    if (form === 0xcb) return this.#take(8) ? this.#data().getFloat64(this.#at - 8) : 0;
    if (form === 0xca) return this.#take(4) ? this.#data().getFloat32(this.#at - 4) : 0;
    return this.#readInteger(form);
  }

  text(): string {
    const length = this.#readRawLength(this.#readByte());
    if (!this.#take(length)) return '';
    return decodeText(this.#bytes, this.#at - length, this.#at);
  }

  /** Returns a copy. A list of small integers also counts as bytes. */
  bytes(): Uint8Array {
    const form = this.#readByte();
    if (isArray(form)) return this.#readListedBytes(this.#readCount(form, 0x90, 0xdc));
    const length = this.#readRawLength(form);
    if (length === 0 || !this.#take(length)) return NO_BYTES;
    return copyOf(this.#bytes, this.#at - length, length);
  }

  /** As {@link bytes}, but raw values share memory with the input. */
  bytesView(): Uint8Array {
    if (this.isArray()) return this.bytes();
    const length = this.#readRawLength(this.#readByte());
    return this.#take(length) ? this.#bytes.subarray(this.#at - length, this.#at) : NO_BYTES;
  }

  /** Skips a nil if that is the next value. */
  nil(): boolean {
    if (this.#failure !== undefined || this.#bytes[this.#at] !== 0xc0 || this.#at >= this.#end) return false;
    this.#at += 1;
    return true;
  }

  /** Number of items in the list that starts here; 0 for nil. */
  array(): number {
    const form = this.#readByte();
    return form === 0xc0 ? 0 : this.#readCount(form, 0x90, 0xdc);
  }

  /** Number of entries in the map that starts here; 0 for nil. */
  map(): number {
    const form = this.#readByte();
    return form === 0xc0 ? 0 : this.#readCount(form, 0x80, 0xde);
  }

  /** Whether the next value is a list. */
  isArray(): boolean {
    return this.#at < this.#end && isArray(this.#bytes[this.#at] as number);
  }

  /** Skips the key of a map entry. @returns its length; it ends at {@link position} */
  key(): number {
    const length = this.#readRawLength(this.#readByte());
    return this.#take(length) ? length : 0;
  }

  /** Whether the `key.length` bytes before {@link position} equal `key`. */
  keyIs(key: Uint8Array): boolean {
    const start = this.#at - key.length;
    for (let i = 0; i < key.length; i += 1) if (this.#bytes[start + i] !== key[i]) return false;
    return true;
  }

  /** Skips one value of any type. */
  skip(depth = 1): void {
    if (depth > MAX_DEPTH) {
      this.fail('too-deep');
      return;
    }
    const form = this.#readByte();
    if (form < 0x80 || form >= 0xe0 || (form >= 0xc0 && form <= 0xc3 && form !== 0xc1)) return;
    if (form < 0x90 || form === 0xde || form === 0xdf) this.#skipItems(2 * this.#readCount(form, 0x80, 0xde), depth);
    else if (isArray(form)) this.#skipItems(this.#readCount(form, 0x90, 0xdc), depth);
    else if (isRaw(form)) this.#take(this.#readRawLength(form));
    else if (form === 0xca) this.#take(4);
    else if (form === 0xcb) this.#take(8);
    else if (form >= 0xcc && form <= 0xd3) this.#take(1 << (form & 3));
    else if (form >= 0xd4 && form <= 0xd8) this.#take(1 + (1 << (form - 0xd4)));
    else if (form >= 0xc7 && form <= 0xc9) this.#take(1 + this.#readLength(1 << (form - 0xc7)));
    else this.fail('malformed');
  }

  #skipItems(items: number, depth: number): void {
    for (let i = 0; i < items && this.#failure === undefined; i += 1) this.skip(depth + 1);
  }

  #readUnsigned(max: number): number {
    const value = this.#readInteger(this.#readByte());
    if (value >= 0 && value <= max) return value;
    this.fail('out-of-range');
    return 0;
  }

  #readInteger(form: number): number {
    if (form < 0x80) return form;
    if (form >= 0xe0) return form - 0x100;
    switch (form) {
      case 0xc0:
        return 0;
      case 0xcc:
        return this.#take(1) ? this.#data().getUint8(this.#at - 1) : 0;
      case 0xcd:
        return this.#take(2) ? this.#data().getUint16(this.#at - 2) : 0;
      case 0xce:
        return this.#take(4) ? this.#data().getUint32(this.#at - 4) : 0;
      case 0xcf:
        return this.#take(8)
          ? this.#data().getUint32(this.#at - 8) * 0x1_0000_0000 + this.#data().getUint32(this.#at - 4)
          : 0;
      case 0xd0:
        return this.#take(1) ? this.#data().getInt8(this.#at - 1) : 0;
      case 0xd1:
        return this.#take(2) ? this.#data().getInt16(this.#at - 2) : 0;
      case 0xd2:
        return this.#take(4) ? this.#data().getInt32(this.#at - 4) : 0;
      case 0xd3:
        return this.#take(8)
          ? this.#data().getInt32(this.#at - 8) * 0x1_0000_0000 + this.#data().getUint32(this.#at - 4)
          : 0;
      default:
        // This includes floats: serf agents reject 1.0 for an integer.
        this.fail('malformed');
        return 0;
    }
  }

  #readListedBytes(length: number): Uint8Array {
    const bytes = new Uint8Array(length);
    for (let i = 0; i < length && this.#failure === undefined; i += 1) bytes[i] = this.uint8();
    return bytes;
  }

  #readRawLength(form: number): number {
    if (form >= 0xa0 && form <= 0xbf) return form & 0x1f;
    switch (form) {
      case 0xc0:
        return 0;
      case 0xd9:
      case 0xc4:
        return this.#readLength(1);
      case 0xda:
      case 0xc5:
        return this.#readLength(2);
      case 0xdb:
      case 0xc6:
        return this.#readLength(4);
      default:
        this.fail('malformed');
        return 0;
    }
  }

  #readCount(form: number, fix: number, wide: number): number {
    let count = 0;
    if (form >= fix && form < fix + 16) count = form - fix;
    else if (form === wide) count = this.#readLength(2);
    else if (form === wide + 1) count = this.#readLength(4);
    else this.fail('malformed');
    if (this.#failure !== undefined) return 0;
    if (count > MAX_ITEMS) {
      this.fail('too-large');
      return 0;
    }
    // Every item takes at least one byte, every map entry two.
    const bytes = fix === 0x80 ? 2 * count : count;
    return this.#has(bytes) ? count : 0;
  }

  #readLength(width: number): number {
    if (!this.#take(width)) return 0;
    if (width === 1) return this.#bytes[this.#at - 1] as number;
    return width === 2 ? this.#data().getUint16(this.#at - 2) : this.#data().getUint32(this.#at - 4);
  }

  #readByte(): number {
    return this.#take(1) ? (this.#bytes[this.#at - 1] as number) : 0xc0;
  }

  /** Skips `length` bytes if they exist. */
  #take(length: number): boolean {
    if (!this.#has(length)) return false;
    this.#at += length;
    return true;
  }

  #has(length: number): boolean {
    if (this.#failure !== undefined) return false;
    if (length <= this.#end - this.#at) return true;
    this.#failure = 'truncated';
    this.#needed = this.#at + length;
    return false;
  }

  #data(): DataView {
    this.#view ??= new DataView(this.#bytes.buffer, this.#bytes.byteOffset, this.#bytes.byteLength);
    return this.#view;
  }
}

function copyOf(bytes: Uint8Array, start: number, length: number): Uint8Array {
  if (length > MEDIUM_BYTES) return bytes.slice(start, start + length);
  if (length > SHORT_BYTES) {
    if (slabUsed + length > SLAB_BYTES) {
      slab = new Uint8Array(SLAB_BYTES);
      slabUsed = 0;
    }
    const copy = slab.subarray(slabUsed, slabUsed + length);
    copy.set(bytes.subarray(start, start + length));
    slabUsed += length;
    return copy;
  }
  const copy = new Uint8Array(length);
  for (let i = 0; i < length; i += 1) copy[i] = bytes[start + i] as number;
  return copy;
}

function isArray(form: number): boolean {
  return (form >= 0x90 && form <= 0x9f) || form === 0xdc || form === 0xdd;
}

function isRaw(form: number): boolean {
  return (form >= 0xa0 && form <= 0xbf) || (form >= 0xd9 && form <= 0xdb) || (form >= 0xc4 && form <= 0xc6);
}
