// Writes the pax format with names as bytes, because the names of files need not be UTF-8.
import type { BytePath, TarAttributes } from './archive-entry.js';
import { UNCHANGED_KEY } from './pax-records.js';
import { CHECKSUM_AT, checksumOf } from './tar-header.js';
import { BLOCK, paddingOf } from './tar-input.js';

const FLAGS = { file: '0', unchanged: '0', 'hard link': '1', symlink: '2', directory: '5' } as const;
const NAME_LENGTH = 100;
const MAX_ID = 8 ** 7 - 1;
const MAX_NUMBER = 8 ** 11 - 1;

interface WrittenEntry extends TarAttributes {
  readonly type: keyof typeof FLAGS;
  readonly size?: number;
  readonly target?: BytePath;
}

/** The two empty blocks that end an archive. */
export const TAR_END: Buffer = Buffer.alloc(2 * BLOCK);

/** The bytes that follow the content of a file. */
export const tarPadding = (size: number): Buffer => TAR_END.subarray(0, paddingOf(size));

/** Encodes what precedes the content of an entry. Equal entries give equal bytes, so that restic deduplicates them. */
export function encodeTarHeader(entry: WrittenEntry): Buffer {
  const { type, name, target = '', size = 0, uid, gid, mtime } = entry;
  const records = [
    name.length > NAME_LENGTH ? paxRecord('path', name) : '',
    target.length > NAME_LENGTH ? paxRecord('linkpath', target) : '',
    type === 'unchanged' ? paxRecord(UNCHANGED_KEY, size) : size > MAX_NUMBER ? paxRecord('size', size) : '',
    uid > MAX_ID ? paxRecord('uid', uid) : '',
    gid > MAX_ID ? paxRecord('gid', gid) : '',
    paxRecord('mtime', mtime.toFixed(6)),
  ].join('');
  const blocks = Buffer.allocUnsafe(2 * BLOCK + records.length + paddingOf(records.length)).fill(0);
  writeBlock(blocks.subarray(0, BLOCK), 'x', { ...entry, name: 'PaxHeader', target: '', size: records.length });
  blocks.write(records, BLOCK, 'latin1');
  writeBlock(blocks.subarray(-BLOCK), FLAGS[type], type === 'file' ? entry : { ...entry, size: 0 });
  return blocks;
}

/** A record begins with its length, which counts its own digits. */
function paxRecord(key: string, value: string | number): string {
  const rest = ` ${key}=${value}\n`;
  return `${rest.length + `${rest.length + `${rest.length}`.length}`.length}${rest}`;
}

function writeBlock(block: Buffer, flag: string, entry: WrittenEntry): void {
  const { name, target = '', size = 0, mode, uid, gid, mtime } = entry;
  const numbers = [octal(mode & 0o7777, 7), octal(uid, 7), octal(gid, 7), octal(size, 11), octal(mtime, 11)];
  block.write(name, 0, NAME_LENGTH, 'latin1');
  block.write(numbers.join('\0'), NAME_LENGTH, 'latin1');
  block.write(`${flag}${target}`, 156, 1 + NAME_LENGTH, 'latin1');
  block.write('ustar\u000000', 257, 'latin1');
  block.write(`${octal(checksumOf(block), 6)}\0 `, CHECKSUM_AT, 'latin1');
}

/** A number that does not fit becomes 0, and has a pax record. */
const octal = (value: number, digits: number): string =>
  (value >= 0 && value < 8 ** digits ? Math.floor(value) : 0).toString(8).padStart(digits, '0');
