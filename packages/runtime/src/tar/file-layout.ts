import { decimalSize, type PaxRecords } from './pax-records.js';
import { sizeAt, type TarHeader } from './tar-header.js';
import { BLOCK, corrupt, type TarInput } from './tar-input.js';

export interface Region {
  readonly offset: number;
  readonly length: number;
}

/** Where the stored bytes of a file belong. Only a sparse file has holes between its regions. */
export interface FileLayout {
  readonly size: number;
  readonly regions: readonly Region[];
}

/** Offsets and lengths in turn. */
type SparseMap = readonly number[];

/** Bounds the memory for a sparse map. */
const MAX_REGIONS = 1_000_000;
const SPARE_REGIONS = 64;
/** An offset and a length in a header of the GNU format. */
const SLOT = 24;

/** Reads the sparse map of a file, if it has one, and leaves the input at the file's data. */
export async function readLayout(
  input: TarInput,
  block: Buffer,
  header: TarHeader,
  records: PaxRecords,
): Promise<FileLayout> {
  const stored = header.size;
  if (header.flag === 'S') return checked(await readGnuMap(input, block), sizeAt(block, 483), stored);
  if (![...records.keys()].some((key) => key.startsWith('GNU.sparse.'))) return checked([0, stored], stored, stored);

  const size = decimalSize(records.get('GNU.sparse.realsize') ?? records.get('GNU.sparse.size') ?? '');
  const version = `${records.get('GNU.sparse.major') ?? 0}.${records.get('GNU.sparse.minor') ?? 0}`;
  if (version === '1.0') {
    const { map, length } = await readLeadingMap(input, stored);
    return checked(map, size, stored - length);
  }
  if (version !== '0.0' && version !== '0.1') throw new Error('a sparse file has an unsupported format version');
  const listed = records.get('GNU.sparse.map');
  return checked(listed ? listed.split(',').map(decimalSize) : [], size, stored);
}

/** The GNU format has 4 slots in the header, and 21 in each further block. The byte after them announces a block. */
async function readGnuMap(input: TarInput, header: Buffer): Promise<SparseMap> {
  const map: number[] = [];
  for (let slots = header.subarray(386, 483); ; slots = await input.read(BLOCK)) {
    const end = slots.length - (slots.length % SLOT);
    for (let at = 0; at < end && slots[at + SLOT / 2] !== 0; at += SLOT) {
      map.push(sizeAt(slots, at), sizeAt(slots, at + SLOT / 2));
    }
    requireFewRegions(map.length / 2);
    if (slots[end] === 0) return map;
  }
}

/** Version 1.0 puts the map in front of the data: the number of regions and their numbers, one on each line. */
async function readLeadingMap(input: TarInput, stored: number): Promise<{ map: SparseMap; length: number }> {
  const map: number[] = [];
  let count: number | undefined;
  let unfinished = '';
  for (let length = BLOCK; length <= stored && unfinished.length < BLOCK; length += BLOCK) {
    const lines = (unfinished + (await input.read(BLOCK)).toString('latin1')).split('\n');
    unfinished = lines.pop() ?? '';
    for (const line of lines) {
      if (count === undefined) count = requireFewRegions(decimalSize(line));
      else map.push(decimalSize(line));
      if (map.length === 2 * count) return { map, length };
    }
  }
  throw corrupt('a sparse map is incomplete');
}

function requireFewRegions(count: number): number {
  if (count > MAX_REGIONS) throw new Error(`a sparse file has more than ${MAX_REGIONS} regions`);
  return count;
}

function checked(map: SparseMap, size: number, stored: number): FileLayout {
  requireFewRegions(map.length / 2);
  // Each region costs a system call, so the size limit must bound their number too.
  if (map.length / 2 > size / BLOCK + SPARE_REGIONS) throw corrupt('a sparse file has more regions than blocks');
  const regions: Region[] = [];
  let [end, total] = [0, 0];
  for (let at = 0; at < map.length; at += 2) {
    const [offset = 0, length] = [map[at], map[at + 1]];
    if (length === undefined) throw corrupt('a sparse map is incomplete');
    if (offset < end) throw corrupt('a sparse map is out of order');
    regions.push({ offset, length });
    end = offset + length;
    total += length;
  }
  if (end > size || total !== stored) throw corrupt('a sparse map does not match the size of its file');
  return { size, regions };
}
