import type { BytePath, TarAttributes } from './archive-entry.js';
import { corrupt } from './tar-input.js';

/** A header block of the formats v7, ustar and GNU. */
export interface TarHeader extends TarAttributes {
  readonly flag: string;
  /** The number of bytes that follow in the archive. */
  readonly size: number;
  readonly target: BytePath;
  readonly isGnu: boolean;
}

export const CHECKSUM_AT = 148;
const CHECKSUM_LENGTH = 8;
const SPACE = 0x20;

/** Whether a block has the checksum of a header. Some old programs added signed bytes. */
export function isHeader(block: Buffer): boolean {
  const field = textAt(block, CHECKSUM_AT, CHECKSUM_LENGTH);
  if (!/^ *[0-7]+ *$/.test(field)) return false;
  const stated = Number.parseInt(field, 8);
  return stated === checksumOf(block) || stated === checksumOf(new Int8Array(block));
}

/** The sum of a header's bytes, in which the checksum itself counts as spaces. */
export function checksumOf(block: Uint8Array | Int8Array): number {
  let sum = CHECKSUM_LENGTH * SPACE;
  for (let at = 0; at < block.length; at += 1)
    if (at < CHECKSUM_AT || at >= CHECKSUM_AT + CHECKSUM_LENGTH) sum += block[at] ?? 0;
  return sum;
}

export function parseHeader(block: Buffer): TarHeader {
  if (!isHeader(block)) throw new Error('the file is not a tar archive, or is corrupt: a header has a wrong checksum');
  const magic = block.toString('latin1', 257, 263);
  const name = textAt(block, 0, 100);
  // The GNU format has times and a sparse map in this place.
  const prefix = magic === 'ustar\0' ? textAt(block, 345, 155) : '';
  return {
    name: prefix === '' ? name : `${prefix}/${name}`,
    mode: numberAt(block, 100, 8),
    uid: numberAt(block, 108, 8),
    gid: numberAt(block, 116, 8),
    size: sizeAt(block, 124),
    mtime: numberAt(block, 136, 12),
    flag: textAt(block, 156, 1) || '0',
    target: textAt(block, 157, 100),
    isGnu: magic === 'ustar ',
  };
}

/** The bytes of a field up to the first NUL. */
export function textAt(block: Buffer, at: number, length: number): BytePath {
  const field = block.subarray(at, at + length);
  const end = field.indexOf(0);
  return field.toString('latin1', 0, end === -1 ? length : end);
}

export function sizeAt(block: Buffer, at: number): number {
  const size = numberAt(block, at, 12);
  if (size < 0 || !Number.isSafeInteger(size)) throw corrupt('a size is out of range');
  return size;
}

/** Octal digits, or two's complement in base 256 if the first bit is set. */
function numberAt(block: Buffer, at: number, length: number): number {
  if (block.readInt8(at) < 0) {
    return Number(BigInt.asIntN(length * 8 - 1, BigInt(`0x${block.toString('hex', at, at + length)}`)));
  }
  const [, digits] = /^[ \0]*([0-7]*)(?:[ \0]|$)/.exec(block.toString('latin1', at, at + length)) ?? [];
  if (digits === undefined) throw corrupt('a header has an invalid number');
  return digits === '' ? 0 : Number.parseInt(digits, 8);
}
