import type { TarHeader } from './tar-header.js';
import { corrupt } from './tar-input.js';

/** Values are bytes, one in each character. */
export type PaxRecords = ReadonlyMap<string, string>;

/** The key with the size of a file whose content the archive leaves out. */
export const UNCHANGED_KEY = 'STEPPE.unchanged';

/** The other keys describe the names of owners and extended attributes, which are not unpacked. */
const USED =
  /^(?:path|linkpath|size|mtime|uid|gid|STEPPE\.unchanged|GNU\.volume\.filename|GNU\.sparse\.(?:major|minor|name|size|realsize|map))$/;
const MAX_GLOBAL_BYTES = 4_096;

/** Parses records of the form `LENGTH KEY=VALUE\n`. */
export function parsePaxRecords(data: Buffer): PaxRecords {
  const text = data.toString('latin1');
  const records = new Map<string, string>();
  const regions: string[] = [];
  for (let at = 0; at < text.length && text[at] !== '\0'; ) {
    const length = Number(/^\d+(?= )/.exec(text.slice(at, at + 20))?.[0] ?? 0);
    const [, key, value = ''] = /^\d+ ([^=]+)=(.*)\n$/s.exec(text.slice(at, at + length)) ?? [];
    if (key === undefined || at + length > text.length) throw corrupt('a pax header has an invalid record');
    // Version 0.0 of sparse files repeats two keys, whose values together are the map of version 0.1.
    if (key === 'GNU.sparse.offset' || key === 'GNU.sparse.numbytes') {
      if (key.endsWith('offset') !== (regions.length % 2 === 0)) throw corrupt('a sparse map is out of order');
      regions.push(value);
    } else if (USED.test(key)) records.set(key, value);
    at += length;
  }
  if (regions.length > 0) records.set('GNU.sparse.map', regions.join(','));
  return records;
}

/** Adds the records of a global header. They are parsed again for each entry, so they must be short. */
export function withGlobalRecords(before: PaxRecords, data: Buffer): PaxRecords {
  const added = [...parsePaxRecords(data)];
  if (added.some(([, value]) => value.length > MAX_GLOBAL_BYTES)) throw corrupt('a global pax record is too long');
  return new Map([...before, ...added]);
}

/** An empty value cancels a global record, so that the header's own field counts. */
export function withRecords(header: TarHeader, records: PaxRecords): TarHeader {
  const [size, mtime, uid, gid] = ['size', 'mtime', 'uid', 'gid'].map((key) => records.get(key));
  return {
    ...header,
    name: records.get('GNU.sparse.name') || records.get('path') || header.name,
    target: records.get('linkpath') || header.target,
    size: size ? decimalSize(size) : header.size,
    uid: uid ? decimalSize(uid) : header.uid,
    gid: gid ? decimalSize(gid) : header.gid,
    mtime: mtime ? seconds(mtime) : header.mtime,
  };
}

export function decimalSize(text: string): number {
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(Number(text))) throw corrupt('a size is invalid or out of range');
  return Number(text);
}

/** Drops nanoseconds, which a `number` could round up to the next second. */
function seconds(text: string): number {
  const [, kept] = /^(-?\d{1,18}(?:\.\d{0,6}|$))\d*$/.exec(text) ?? [];
  if (kept === undefined) throw corrupt('a pax header has an invalid time');
  return Number(kept);
}
