import { clientError } from '../../errors.js';

/**
 * The wire format of an ephemeral disk: records of a type byte, a 32-bit length and a payload. Unlike tar, it has no
 * paths that could escape: each entry names one component in the current directory. Names are bytes, and holes take no
 * space.
 */
export const RecordType = {
  /** The whole archive of an allocation that has no data. */
  absent: 1,
  begin: 2,
  /** Creates a directory and enters it. */
  directory: 3,
  /** Returns to the parent directory. */
  leave: 4,
  /** Followed by `data` and `hole` records that add up to its size. */
  file: 5,
  data: 6,
  hole: 7,
  symlink: 8,
  /** A hard link to the earlier file with the same link id. */
  link: 9,
  /** Has the number of entries that were left out. */
  end: 10,
} as const;

const HEADER_BYTES = 5;
export const MAX_PAYLOAD_BYTES = 512 * 1024;
/** Bounds the directories that each side holds open. */
export const MAX_DEPTH = 256;

export interface ArchiveEntry {
  readonly name: Buffer;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly mtimeMs: number;
  readonly size: number;
  /** Identifies a file with several hard links; otherwise 0. */
  readonly linkId: number;
  /** Target of a symlink; otherwise empty. */
  readonly target: Buffer;
}

const FIXED_BYTES = 32;

export function encodeRecord(type: number, payloadBytes = 0): Buffer {
  const header = Buffer.allocUnsafe(HEADER_BYTES);
  header.writeUInt8(type);
  header.writeUInt32BE(payloadBytes, 1);
  return header;
}

export function encodeNumber(type: number, value: number): Buffer {
  const record = Buffer.concat([encodeRecord(type, 8)], HEADER_BYTES + 8);
  record.writeDoubleBE(value, HEADER_BYTES);
  return record;
}

export function encodeEntry(type: number, entry: ArchiveEntry): Buffer {
  const { name, target } = entry;
  const fixed = Buffer.allocUnsafe(FIXED_BYTES);
  fixed.writeUInt16BE(entry.mode & 0o7777, 0);
  fixed.writeUInt32BE(entry.uid, 2);
  fixed.writeUInt32BE(entry.gid, 6);
  fixed.writeDoubleBE(entry.mtimeMs, 10);
  fixed.writeDoubleBE(entry.size, 18);
  fixed.writeUInt32BE(entry.linkId, 26);
  fixed.writeUInt16BE(name.length, 30);
  return Buffer.concat([encodeRecord(type, FIXED_BYTES + name.length + target.length), fixed, name, target]);
}

/** @throws CLIENT_DISK_REJECTED */
export function decodeNumber(payload: Buffer, offset = 0): number {
  const value = payload.length < offset + 8 ? Number.NaN : payload.readDoubleBE(offset);
  if (!Number.isSafeInteger(value) || value < 0) throw invalidArchive('a size is not an integer');
  return value;
}

/** @throws CLIENT_DISK_REJECTED */
export function decodeEntry(payload: Buffer): ArchiveEntry {
  const nameEnd = payload.length < FIXED_BYTES ? Number.POSITIVE_INFINITY : FIXED_BYTES + payload.readUInt16BE(30);
  if (nameEnd > payload.length) throw invalidArchive('an entry is incomplete');
  const mtimeMs = payload.readDoubleBE(10);
  if (!(Math.abs(mtimeMs) <= Number.MAX_SAFE_INTEGER)) throw invalidArchive('a time is out of range');
  return {
    mode: payload.readUInt16BE(0) & 0o7777,
    uid: payload.readUInt32BE(2),
    gid: payload.readUInt32BE(6),
    mtimeMs,
    size: decodeNumber(payload, 18),
    linkId: payload.readUInt32BE(26),
    name: payload.subarray(FIXED_BYTES, nameEnd),
    target: payload.subarray(nameEnd),
  };
}

export const invalidArchive = (reason: string): Error =>
  clientError({ code: 'CLIENT_DISK_REJECTED' }, `the data is invalid: ${reason}`);

export interface ArchiveRecord {
  readonly type: number;
  /** The payload, in the pieces in which it arrived. */
  readonly parts: readonly Buffer[];
  readonly length: number;
}

export const payloadOf = ({ parts }: ArchiveRecord): Buffer =>
  parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts);

/** Splits a stream of bytes into records. */
export class RecordReader {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #rest: Buffer = Buffer.alloc(0);

  constructor(chunks: AsyncIterator<Uint8Array>) {
    this.#chunks = chunks;
  }

  /** @throws CLIENT_DISK_REJECTED; the error of the stream; an `Error` if it ends */
  async next(): Promise<ArchiveRecord> {
    const header = Buffer.concat(await this.#take(HEADER_BYTES));
    const length = header.readUInt32BE(1);
    if (length > MAX_PAYLOAD_BYTES) throw invalidArchive('a record is too long');
    return { type: header.readUInt8(0), parts: await this.#take(length), length };
  }

  async #take(length: number): Promise<readonly Buffer[]> {
    const parts: Buffer[] = [];
    for (let left = length; left > 0; ) {
      if (this.#rest.length === 0) {
        const next = await this.#chunks.next();
        if (next.done === true) throw new Error('the transfer ended early');
        this.#rest = Buffer.from(next.value.buffer, next.value.byteOffset, next.value.byteLength);
      }
      const part = this.#rest.subarray(0, left);
      this.#rest = this.#rest.subarray(part.length);
      left -= part.length;
      parts.push(part);
    }
    return parts;
  }
}
