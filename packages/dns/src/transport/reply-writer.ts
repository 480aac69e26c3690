import type { Random } from '@steppe/runtime';
import { crc32 } from 'node:zlib';
import { FIXED_BYTES, HEADER_BYTES, type EncodedRecord, type RecordSet } from './records.js';

const POINTER = 0xc000;
const POINTER_BYTES = 2;
const MAX_POINTER_OFFSET = 0x3fff;
/** The priority, weight and port come before the target of an SRV record. */
const TARGET_OFFSET = FIXED_BYTES + 6;

/** Replies are written synchronously, so they share one buffer. It has room for a record beyond the largest reply. */
const buffer = Buffer.alloc(2 ** 16 + 2_048);

type Target = NonNullable<EncodedRecord['target']>;

export interface WriterOptions {
  readonly maxBytes: number;
  /** Decides which SRV records a client gets if not all fit. */
  readonly clientKey: string;
  readonly random: Random;
}

/** Writes the sections of one reply with compressed names (RFC 1035, section 4.1.4), which dns-packet cannot do. */
export class ReplyWriter {
  readonly #options: WriterOptions;
  /** The offsets of the names and suffixes so far, in lower case. */
  readonly #names = new Map<string, number>();
  readonly #targets = new Map<Target, number>();
  #end = HEADER_BYTES;
  #isFull = false;

  constructor(options: WriterOptions) {
    this.#options = options;
  }

  /** Whether a record has been left out. No further one is written then. */
  get isFull(): boolean {
    return this.#isFull;
  }

  writeQuestion(name: string, bytes: Uint8Array): void {
    this.#append(bytes);
    this.#indexName(name.toLowerCase(), HEADER_BYTES);
  }

  /** @returns the number of records that have fitted */
  writeSets(sets: readonly RecordSet[]): number {
    let count = 0;
    for (const set of sets) if (!this.#isFull) count += this.#writeSet(set);
    return count;
  }

  /** Writes the addresses of the SRV records so far. @returns the number that have fitted */
  writeTargets(): number {
    let count = 0;
    if (this.#isFull) return count;
    const needsSuffixes = this.#end > MAX_POINTER_OFFSET;
    let previous = '';
    for (const [{ name, address }, offset] of this.#targets) {
      const start = this.#end;
      if (offset > MAX_POINTER_OFFSET) this.#writeName(name);
      else {
        this.#writePointer(offset);
        // Targets beyond the reach of pointers can still share the suffix of an earlier one.
        if (needsSuffixes && (previous === '' || !name.endsWith(previous))) {
          this.#indexName(name, offset);
          previous = name.slice(name.indexOf('.'));
        }
      }
      if (!this.#finishRecord(start, address)) break;
      count += 1;
    }
    return count;
  }

  /** @param header - its six 16-bit fields. @param last - does not count towards `maxBytes` */
  finish(header: readonly number[], last: Uint8Array | undefined): Buffer {
    let at = 0;
    for (const field of header) at = buffer.writeUInt16BE(field, at);
    if (last !== undefined) this.#append(last);
    return Buffer.from(buffer.subarray(0, this.#end));
  }

  /** Shuffles while it writes, which spreads the load of clients that take the first record. */
  #writeSet({ name, records, limit = records.length }: RecordSet): number {
    const pool = records[0]?.rank === undefined ? records.slice() : this.#selectStable(records);
    const isPartial = pool.length < records.length;
    const key = name.toLowerCase();
    let owner: number | undefined;
    let count = 0;
    for (let last = pool.pop(); last !== undefined && count < limit; last = pool.pop()) {
      const at = pool.length === 0 ? 0 : Math.floor(this.#options.random.next() * (pool.length + 1));
      const record = pool[at] ?? last;
      if (at < pool.length) pool[at] = last;
      const start = this.#end;
      owner ??= this.#names.get(key);
      if (owner === undefined) this.#writeName(name);
      else this.#writePointer(owner);
      if (!this.#finishRecord(start, record)) break;
      count += 1;
    }
    this.#isFull ||= isPartial;
    return count;
  }

  /**
   * The records that fit, from the client's position on the ring onwards. HAProxy takes a truncated reply for the whole
   * service, so it would replace its servers with each random sample.
   */
  #selectStable(records: readonly EncodedRecord[]): EncodedRecord[] {
    const position = records.length === 1 ? 0 : crc32(this.#options.clientKey);
    const first = Math.max(
      0,
      records.findIndex(({ rank = 0 }) => rank >= position),
    );
    const selected: EncodedRecord[] = [];
    let room = this.#options.maxBytes - this.#end;
    while (selected.length < records.length) {
      const record = records[(first + selected.length) % records.length];
      if (record === undefined || POINTER_BYTES + record.bytes.length > room) break;
      room -= POINTER_BYTES + record.bytes.length;
      selected.push(record);
    }
    return selected;
  }

  /** Writes what follows the owner name. @returns false, after removing the record, if it does not fit */
  #finishRecord(start: number, { bytes, names, target }: EncodedRecord): boolean {
    const fields = this.#end;
    this.#append(bytes);
    if (names !== undefined) {
      this.#end = fields + FIXED_BYTES;
      for (const name of names) this.#writeName(name);
      this.#append(bytes.subarray(FIXED_BYTES));
      buffer.writeUInt16BE(this.#end - fields - FIXED_BYTES, fields + FIXED_BYTES - 2);
    }
    this.#isFull = this.#end > this.#options.maxBytes;
    if (this.#isFull) this.#end = start;
    else if (target !== undefined && !this.#targets.has(target)) this.#targets.set(target, fields + TARGET_OFFSET);
    return !this.#isFull;
  }

  #writeName(name: string): void {
    const key = name.toLowerCase();
    const known = this.#names.get(key);
    if (known !== undefined) this.#writePointer(known);
    else if (name === '') this.#end = buffer.writeUInt8(0, this.#end);
    else {
      if (this.#end <= MAX_POINTER_OFFSET) this.#names.set(key, this.#end);
      const dot = name.indexOf('.');
      const length = buffer.write(dot === -1 ? name : name.slice(0, dot), this.#end + 1, 'latin1');
      this.#end = buffer.writeUInt8(length, this.#end) + length;
      this.#writeName(name.slice(length + 1));
    }
  }

  /** Lets later names point to one that is already written without compression. */
  #indexName(name: string, offset: number): void {
    let from = 0;
    for (let at = offset; buffer[at] !== 0 && at <= MAX_POINTER_OFFSET; at += buffer.readUInt8(at) + 1) {
      this.#names.set(name.slice(from), at);
      from = name.indexOf('.', from) + 1;
    }
  }

  #writePointer(offset: number): void {
    buffer[this.#end] = (POINTER | offset) >> 8;
    buffer[this.#end + 1] = offset;
    this.#end += POINTER_BYTES;
  }

  #append(bytes: Uint8Array): void {
    buffer.set(bytes, this.#end);
    this.#end += bytes.length;
  }
}
