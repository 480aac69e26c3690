/**
 * Type of a field. `int` is an integer up to 2^53, `int64` any signed 64-bit integer, `size` one that is clamped to the
 * safe integers from 0, and `map` a `map<string, string>`. `fixed64` is only decoded.
 */
type Kind = 'int' | 'int64' | 'fixed64' | 'size' | 'map' | 'bool' | 'bytes' | 'text' | (() => MessageCodec<never>);

export interface Field {
  readonly number: number;
  readonly kind: Kind;
  readonly repeated?: boolean;
}

const DEFAULTS = {
  int: 0,
  int64: 0n,
  fixed64: 0n,
  size: 0,
  map: undefined,
  bool: false,
  bytes: Buffer.alloc(0),
  text: '',
} as const;
const VARINT = 0;
const FIXED64 = 1;
const LENGTH_DELIMITED = 2;

/** The part of protocol buffers (version 3) that the messages of etcd and CSI need. */
export class MessageCodec<T extends object> {
  readonly #fields: Readonly<Record<string, Field>>;
  readonly #byNumber: ReadonlyMap<number, Field & { readonly name: string }>;
  readonly #defaults: Readonly<Record<string, unknown>>;
  readonly #repeated: readonly string[];
  readonly #maps: readonly string[];

  constructor(fields: { readonly [Name in keyof T]-?: Field }) {
    this.#fields = fields;
    const named = Object.entries(this.#fields).map(([name, field]) => ({
      ...field,
      ...(field.kind === 'map' && MAP_ENTRIES),
      name,
    }));
    this.#byNumber = new Map(named.map((field) => [field.number, field]));
    this.#defaults = Object.fromEntries(
      named.map(({ name, kind }) => [name, typeof kind === 'function' ? undefined : DEFAULTS[kind]]),
    );
    this.#repeated = named.filter(({ repeated }) => repeated === true).map(({ name }) => name);
    this.#maps = Object.keys(fields).filter((name) => this.#fields[name]?.kind === 'map');
  }

  /** Omits fields that are unknown, absent or have their default value. */
  encode(message: Partial<T>): Buffer {
    const writer = new Writer();
    this.#write(writer, message);
    return writer.finish();
  }

  /** Gives absent fields their default value, and skips unknown ones. @throws RangeError for an invalid message */
  decode(bytes: Buffer): T {
    return this.#read(new Reader(bytes));
  }

  #write(writer: Writer, message: Readonly<Record<string, unknown>>): void {
    for (const name of Object.keys(message)) {
      const field = this.#fields[name];
      if (field === undefined) continue;
      const value = message[name];
      if (field.repeated !== true) this.#writeField(writer, field, value);
      else for (const each of value as readonly unknown[]) this.#writeField(writer, field, each);
    }
  }

  #writeField(writer: Writer, { number, kind, repeated }: Field, value: unknown): void {
    if (value === undefined) return;
    if (typeof kind === 'function') {
      writer.integer(number * 8 + LENGTH_DELIMITED);
      const opened = writer.open();
      kind().#write(writer, value as Readonly<Record<string, unknown>>);
      writer.close(opened);
    } else if (kind === 'map') {
      for (const [key, text] of Object.entries(value as Readonly<Record<string, string>>)) {
        this.#writeField(writer, { number, ...MAP_ENTRIES }, { key, value: text });
      }
    } else if (kind === 'bytes' || kind === 'text') {
      const content = value as string | Uint8Array;
      if (content.length === 0 && repeated !== true) return;
      writer.integer(number * 8 + LENGTH_DELIMITED);
      writer.bytes(content);
    } else {
      const integer = typeof value === 'bigint' ? value : Number(value);
      if (Number(integer) === 0 && repeated !== true) return;
      writer.integer(number * 8 + VARINT);
      writer.integer(integer);
    }
  }

  #read(reader: Reader): T {
    const message = { ...this.#defaults };
    for (const name of this.#repeated) message[name] = [];
    while (!reader.isDone) {
      const tag = reader.int();
      const field = this.#byNumber.get(Math.floor(tag / 8));
      if (field === undefined) reader.skip(tag % 8);
      else if (field.repeated === true)
        (message[field.name] as unknown[]).push(this.#readField(reader, field, tag % 8));
      else message[field.name] = this.#readField(reader, field, tag % 8);
    }
    for (const name of this.#maps) {
      message[name] = Object.fromEntries((message[name] as MapEntry[]).map(({ key, value }) => [key, value]));
    }
    return message as T;
  }

  #readField(reader: Reader, { kind }: Field, wireType: number): unknown {
    if (kind === 'fixed64' && wireType === FIXED64) return reader.fixed64();
    const expected = typeof kind === 'function' || kind === 'bytes' || kind === 'text' ? LENGTH_DELIMITED : VARINT;
    if (wireType !== expected) throw new RangeError(`expected wire type ${expected}, got ${wireType}`);
    if (typeof kind === 'function') return kind().#read(reader.nested());
    if (kind === 'bytes') return reader.bytes();
    if (kind === 'text') return reader.bytes().toString('utf8');
    if (kind === 'int64') return BigInt.asIntN(64, reader.varint());
    if (kind === 'size')
      return Math.min(Math.max(Number(BigInt.asIntN(64, reader.varint())), 0), Number.MAX_SAFE_INTEGER);
    return kind === 'bool' ? reader.varint() !== 0n : reader.int();
  }
}

interface MapEntry {
  readonly key: string;
  readonly value: string;
}

const MAP_ENTRY = new MessageCodec<MapEntry>({ key: { number: 1, kind: 'text' }, value: { number: 2, kind: 'text' } });
/** On the wire, a map is a list of its entries. */
const MAP_ENTRIES: Omit<Field, 'number'> = { kind: () => MAP_ENTRY as MessageCodec<never>, repeated: true };

/** A nested message whose length is not known yet. */
interface Opened {
  /** Position of the part that will hold the length. */
  readonly part: number;
  readonly sizeBefore: number;
}

/** Collects the parts of a message, so that each is copied only once, however deeply it is nested. */
class Writer {
  /** Numbers are varints. */
  readonly #parts: (number | string | Uint8Array)[] = [];
  #size = 0;

  integer(value: number | bigint): void {
    if (typeof value === 'number' && value >= 0 && Number.isSafeInteger(value)) this.#add(value, varintSize(value));
    else {
      const bytes = wideVarint(BigInt(value));
      this.#add(bytes, bytes.length);
    }
  }

  bytes(content: string | Uint8Array): void {
    const size = Buffer.byteLength(content);
    this.integer(size);
    this.#add(content, size);
  }

  open(): Opened {
    return { part: this.#parts.push(0) - 1, sizeBefore: this.#size };
  }

  close({ part, sizeBefore }: Opened): void {
    const size = this.#size - sizeBefore;
    this.#parts[part] = size;
    this.#size += varintSize(size);
  }

  finish(): Buffer {
    const out = Buffer.allocUnsafe(this.#size);
    let at = 0;
    for (const part of this.#parts) {
      if (typeof part === 'string') at += out.write(part, at);
      else if (typeof part === 'number') {
        let rest = part;
        for (; rest > 0x7f; rest = Math.floor(rest / 0x80)) out[at++] = (rest % 0x80) | 0x80;
        out[at++] = rest;
      } else {
        out.set(part, at);
        at += part.length;
      }
    }
    return out;
  }

  #add(part: number | string | Uint8Array, size: number): void {
    this.#parts.push(part);
    this.#size += size;
  }
}

function varintSize(value: number): number {
  let size = 1;
  for (let limit = 0x80; value >= limit; limit *= 0x80) size += 1;
  return size;
}

function wideVarint(value: bigint): Uint8Array {
  const bytes: number[] = [];
  let rest = BigInt.asUintN(64, value);
  for (; rest > 0x7fn; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  bytes.push(Number(rest));
  return Uint8Array.from(bytes);
}

/** A varint of up to this many bytes is a safe integer. */
const SAFE_VARINT_BYTES = 7;

class Reader {
  readonly #bytes: Buffer;
  readonly #end: number;
  #at: number;

  constructor(bytes: Buffer, start = 0, end = bytes.length) {
    this.#bytes = bytes;
    this.#at = start;
    this.#end = end;
  }

  get isDone(): boolean {
    return this.#at >= this.#end;
  }

  varint(): bigint {
    let value = 0n;
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = this.#readByte();
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    throw new RangeError('varint is longer than 64 bits');
  }

  int(): number {
    const start = this.#at;
    for (let value = 0, scale = 1; this.#at - start < SAFE_VARINT_BYTES; scale *= 0x80) {
      const byte = this.#readByte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
    this.#at = start;
    const wide = Number(BigInt.asIntN(64, this.varint()));
    if (!Number.isSafeInteger(wide)) throw new RangeError('integer exceeds 2^53');
    return wide;
  }

  fixed64(): bigint {
    return this.#bytes.readBigUInt64LE(this.#advance(8));
  }

  bytes(): Buffer {
    const start = this.#advance(this.int());
    return this.#bytes.subarray(start, this.#at);
  }

  nested(): Reader {
    const start = this.#advance(this.int());
    return new Reader(this.#bytes, start, this.#at);
  }

  skip(wireType: number): void {
    if (wireType === VARINT) this.varint();
    else if (wireType === LENGTH_DELIMITED) this.#advance(this.int());
    else if (wireType === 1 || wireType === 5) this.#advance(wireType === 1 ? 8 : 4);
    else throw new RangeError(`unknown wire type ${wireType}`);
  }

  #readByte(): number {
    if (this.isDone) throw new RangeError('truncated varint');
    return this.#bytes[this.#at++] as number;
  }

  /** @returns the previous position */
  #advance(length: number): number {
    if (length < 0 || length > this.#end - this.#at) throw new RangeError('truncated field');
    this.#at += length;
    return this.#at - length;
  }
}
