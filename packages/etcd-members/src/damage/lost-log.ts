import { open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { readAppliedIndex } from '../member/etcd-database.js';

/** Before 3.4.21 and 3.5.5, etcd may apply a few entries before it has logged them. It recovers from that by itself. */
const UNLOGGED_ENTRIES = 8;
const WINDOW_BYTES = 2 ** 20;
/** A record has its index within this many bytes. */
const HEAD_BYTES = 80;
/** The protobuf field that has the index, by the type of a record: an entry, the committed state, a snapshot. */
const INDEX_FIELDS: Readonly<Record<number, number>> = { 2: 3, 3: 3, 5: 1 };

/**
 * Looks for the damage that etcd does not notice. Without its log, it founds a second cluster, and with a part of it, it
 * silently skips writes.
 * @param directory - `member` in etcd's data directory
 * @returns the damage; `undefined` if there is none, or the files cannot be read, which etcd then reports
 */
export async function findLostLog(directory: string): Promise<string | undefined> {
  const log = join(directory, 'wal');
  try {
    // In this order, an etcd that is running cannot make the log seem behind.
    const applied = readAppliedIndex(join(directory, 'snap', 'db'));
    const names = await readdir(log).catch((error: NodeJS.ErrnoException): string[] => {
      if (error.code !== 'ENOENT') throw error;
      return [];
    });
    const last = names.toSorted().findLast((name) => name.endsWith('.wal'));
    if (last === undefined) return 'its log is missing';
    return (await reaches(join(log, last), applied - UNLOGGED_ENTRIES)) ? undefined : 'its log is cut short';
  } catch {
    return undefined;
  }
}

/** Whether a segment of the log gets as far as an index. Each record follows its length, and is padded to 8 bytes. */
async function reaches(segment: string, index: number): Promise<boolean> {
  const file = await open(segment);
  try {
    const window = Buffer.alloc(WINDOW_BYTES + HEAD_BYTES);
    const { size } = await file.stat();
    for (let position = 0, start = -WINDOW_BYTES; position < size; ) {
      if (position >= start + WINDOW_BYTES) await file.read(window.fill(0), 0, window.length, (start = position));
      const head = window.subarray(position - start, position - start + HEAD_BYTES);
      const length = head.readUIntLE(0, 6);
      if (length === 0) break;
      const record = leadingNumbers(head.subarray(8));
      const field = INDEX_FIELDS[record.numbers.get(1) ?? 0];
      if (field !== undefined && (leadingNumbers(record.rest).numbers.get(field) ?? 0) >= index) return true;
      position += 8 + 8 * Math.ceil(length / 8);
    }
    return false;
  } finally {
    await file.close();
  }
}

/** The numeric fields with which a cut-off protobuf message begins, and the start of the field after them. */
function leadingNumbers(bytes: Buffer): { readonly numbers: ReadonlyMap<number, number>; readonly rest: Buffer } {
  const numbers = new Map<number, number>();
  let at = 0;
  const next = (): number => {
    const byte = bytes[at] ?? 0;
    at += 1;
    return byte < 128 ? byte : byte - 128 + 128 * next();
  };
  for (;;) {
    const [tag, value] = [next(), next()];
    if (tag !== 8 * (numbers.size + 1)) return { numbers, rest: bytes.subarray(at) };
    numbers.set(tag / 8, value);
  }
}
