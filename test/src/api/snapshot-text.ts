import { createHash } from 'node:crypto';
import { gunzipSync } from 'node:zlib';

const BLOCK = 512;

/** The files of a tar archive. */
function filesOf(archive: Buffer): ReadonlyMap<string, Buffer> {
  const files = new Map<string, Buffer>();
  for (let at = 0; archive[at] !== 0; ) {
    const name = archive.toString('latin1', at, at + 100).replace(/\0.*$/s, '');
    const size = Number.parseInt(archive.toString('latin1', at + 124, at + 135), 8);
    files.set(name, archive.subarray(at + BLOCK, at + BLOCK + size));
    at += BLOCK + Math.ceil(size / BLOCK) * BLOCK;
  }
  return files;
}

/** The records of a snapshot, one per line. */
export function readRecords(snapshot: Buffer): readonly string[] {
  const state = filesOf(gunzipSync(snapshot)).get('state.bin') ?? Buffer.alloc(0);
  const records: string[] = [];
  // After the first byte, each record has a type, a marker, its length and its text.
  for (let at = 1; at < state.length; ) {
    const end = at + 6 + state.readUInt32BE(at + 2);
    records.push(state.toString('utf8', at + 6, end));
    at = end;
  }
  return records;
}

/** Writes records in the first format of snapshots, which is plain text and can be restored as well. */
export function firstFormat([header = '', ...rows]: readonly string[]): string {
  const text = [header.replace('"version":2', '"version":1'), ...rows].map((line) => `${line}\n`).join('');
  return `${text}${JSON.stringify({ sha256: createHash('sha256').update(text).digest('hex') })}\n`;
}
