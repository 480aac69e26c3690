import { displayPath, type Piece, type TarEntry } from './archive-entry.js';
import { readLayout, type Region } from './file-layout.js';
import {
  decimalSize,
  parsePaxRecords,
  UNCHANGED_KEY,
  withGlobalRecords,
  withRecords,
  type PaxRecords,
} from './pax-records.js';
import { isHeader, parseHeader, textAt, type TarHeader } from './tar-header.js';
import { BLOCK, corrupt, paddingOf, TarInput } from './tar-input.js';

/** Bounds the memory for a long name or a pax header. */
const MAX_EXTENSION_BYTES = 8 * 1024 * 1024;
const ZEROS = Buffer.alloc(BLOCK);

/**
 * Reads an archive in the formats v7, ustar, GNU or pax.
 * @throws an `Error` for anything that it cannot reproduce exactly
 */
export async function* readTarEntries(chunks: AsyncGenerator<Buffer>): AsyncGenerator<TarEntry> {
  try {
    const input = new TarInput(chunks);
    yield* readEntries(input);
    await readEnd(input);
  } finally {
    await chunks.return(undefined);
  }
}

async function* readEntries(input: TarInput): AsyncGenerator<TarEntry> {
  let global: PaxRecords = new Map();
  let local: PaxRecords = new Map();
  const longNames = new Map<string, string>();
  for (let block = await input.read(BLOCK); !block.equals(ZEROS); block = await input.read(BLOCK)) {
    const header = parseHeader(block);
    const { flag, size } = header;
    if (flag === 'g') global = withGlobalRecords(global, await readExtension(input, size));
    // `X` is the same from Solaris.
    else if (flag === 'x' || flag === 'X') local = parsePaxRecords(await readExtension(input, size));
    else if (flag === 'L') longNames.set('path', textAt(await readExtension(input, size), 0, size));
    else if (flag === 'K') longNames.set('linkpath', textAt(await readExtension(input, size), 0, size));
    else {
      const records = new Map([...longNames, ...global, ...local]);
      local = new Map();
      longNames.clear();
      const entry = await readEntry(input, block, withRecords(header, records), records);
      if (entry !== undefined) yield entry;
    }
  }
  if (local.size + longNames.size > 0) throw corrupt('an extended header has no entry');
}

async function readExtension(input: TarInput, size: number): Promise<Buffer> {
  if (size > MAX_EXTENSION_BYTES) throw new Error(`an extended header is larger than ${MAX_EXTENSION_BYTES} bytes`);
  return (await input.read(size + paddingOf(size))).subarray(0, size);
}

/** @returns `undefined` for the label of the archive */
async function readEntry(
  input: TarInput,
  block: Buffer,
  header: TarHeader,
  records: PaxRecords,
): Promise<TarEntry | undefined> {
  const { flag, name, mode, mtime, uid, gid, target, size } = header;
  const attributes = { name, mode, mtime, uid, gid };
  if (flag === 'M' || records.has('GNU.volume.filename')) {
    throw new Error('the file is one part of a multi-volume archive');
  }
  const unchanged = records.get(UNCHANGED_KEY);
  if (unchanged !== undefined) return { ...attributes, type: 'unchanged', size: decimalSize(unchanged) };
  // No data follows these types, whatever their size says.
  if (['3', '4', '6'].includes(flag)) return { ...attributes, type: 'special' };
  if (flag === '1') return { ...attributes, type: 'hard link', target };
  if (flag === '2') return { ...attributes, type: 'symlink', target };
  if (flag === '5') return { ...attributes, type: 'directory' };
  // `D` is a directory with a listing for incremental backups. The format v7 marks directories only with a slash.
  if (flag === 'V' || flag === 'D' || (flag === '0' && name.endsWith('/'))) {
    await input.skip(size + paddingOf(size));
    return flag === 'V' ? undefined : { ...attributes, type: 'directory' };
  }
  if (flag === '0' || flag === '7' || (flag === 'S' && header.isGnu)) {
    const layout = await readLayout(input, block, header, records);
    return { ...attributes, type: 'file', size: layout.size, content: readPieces(input, layout.regions, size) };
  }
  throw new Error(`entry has the unsupported type ${JSON.stringify(flag)}: ${displayPath(name)}`);
}

async function* readPieces(input: TarInput, regions: readonly Region[], stored: number): AsyncGenerator<Piece> {
  for (const region of regions) {
    let { offset } = region;
    for await (const data of input.stream(region.length)) {
      yield { offset, data };
      offset += data.length;
    }
  }
  await input.skip(paddingOf(stored));
}

/** Reads all that follows the first empty block, because a decompressor verifies its checksum last. */
async function readEnd(input: TarInput): Promise<void> {
  if (!(await input.read(BLOCK)).equals(ZEROS)) throw corrupt('an empty block is in the middle of it');
  for (let block = await input.readAtMost(BLOCK); block.length === BLOCK; block = await input.readAtMost(BLOCK)) {
    if (isHeader(block)) throw new Error('another tar archive follows the end of the first; join them with "tar -A"');
  }
}
