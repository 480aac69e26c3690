import { displayPath, type ArchiveEntry, type Piece, type BytePath } from '@steppe/runtime/internal';
import { isUtf8 } from 'node:buffer';
import { buffer } from 'node:stream/consumers';
import { crc32 } from 'node:zlib';
import yauzl, { type Entry, type ZipFile } from 'yauzl';
import { bytePath } from '../files/byte-path.js';

const FILE_TYPE = 0o170000;
const LINK = 0o120000;
const DIRECTORY = 0o040000;
const REGULAR = 0o100000;
const DOS_DIRECTORY = 0x10;
/** Unix and macOS, in the field "version made by". */
const UNIX_SYSTEMS: ReadonlySet<number> = new Set([3, 19]);
const UTF8_FLAG = 0x800;
const UNICODE_PATH_FIELD = 0x7075;
/** Upper bound for a symlink target. */
const MAX_LINK_BYTES = 4_096;

/** Reads a zip archive in the order of its central directory. */
export async function* readZipEntries(path: string): AsyncGenerator<ArchiveEntry> {
  const zip = await yauzl.openPromise(path, { autoClose: false, decodeStrings: false });
  try {
    for await (const entry of zip.eachEntry()) yield await readEntry(zip, entry);
  } finally {
    zip.close();
  }
}

async function readEntry(zip: ZipFile, entry: Entry): Promise<ArchiveEntry> {
  const { uncompressedSize: size, externalFileAttributes } = entry;
  const isFromUnix = UNIX_SYSTEMS.has(entry.versionMadeBy >>> 8);
  const name = nameOf(entry, isFromUnix);
  if (name.split(/[/\\]/).includes('..')) throw new Error(`entry contains '..': ${displayPath(name)}`);
  if (name.startsWith('/') || (!isFromUnix && /^[a-z]:/i.test(name)))
    throw new Error(`absolute path: ${displayPath(name)}`);
  const common = { name, mtime: entry.getLastModDate().getTime() / 1_000 };
  const type = (externalFileAttributes >>> 16) & FILE_TYPE;
  // Programs on Windows make up modes that let everybody write.
  const mode = (externalFileAttributes >>> 16) & (isFromUnix ? 0o7777 : 0o755);
  if (name.endsWith('/') || type === DIRECTORY || (type === 0 && (externalFileAttributes & DOS_DIRECTORY) !== 0)) {
    return { ...common, type: 'directory', mode: mode || 0o755 };
  }
  if (entry.isEncrypted()) throw new Error(`entry is encrypted: ${displayPath(name)}`);
  const content = readPieces(zip, entry, name);
  if (type === LINK && size <= MAX_LINK_BYTES) {
    return { ...common, type: 'symlink', mode, target: bytePath(await buffer(extractData(content))) };
  }
  if (type !== 0 && type !== REGULAR) throw new Error(`entry is a device or a pipe: ${displayPath(name)}`);
  return { ...common, type: 'file', mode: mode || 0o644, size, content };
}

/**
 * The format prescribes code page 437 for names that are not marked as UTF-8, but programs on Unix store the bytes of
 * the name, and many others UTF-8. A backslash separates directories only in archives from other systems.
 */
function nameOf({ generalPurposeBitFlag, fileNameRaw, extraFields }: Entry, isFromUnix: boolean): BytePath {
  if (isFromUnix && !extraFields.some(({ id }) => id === UNICODE_PATH_FIELD)) return bytePath(fileNameRaw);
  const flags = generalPurposeBitFlag | (isUtf8(fileNameRaw) ? UTF8_FLAG : 0);
  return bytePath(yauzl.getFileNameLowLevel(flags, fileNameRaw, extraFields, isFromUnix));
}

/** The library checks the size of an entry, but not its checksum. */
async function* readPieces(zip: ZipFile, entry: Entry, name: BytePath): AsyncGenerator<Piece> {
  let [offset, sum] = [0, 0];
  try {
    for await (const data of (await zip.openReadStreamPromise(entry)) as AsyncIterable<Buffer>) {
      yield { offset, data };
      offset += data.length;
      sum = crc32(data, sum);
    }
    if (sum !== entry.crc32) throw new Error('its checksum is wrong');
  } catch (error) {
    throw new Error(`cannot read ${displayPath(name)} in the zip archive: ${(error as Error).message}`, {
      cause: error,
    });
  }
}

async function* extractData(pieces: AsyncIterable<Piece>): AsyncGenerator<Buffer> {
  for await (const { data } of pieces) yield data;
}
