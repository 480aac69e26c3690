import { decode } from '@jridgewell/sourcemap-codec';
import { runSync, type Steps } from '@steppe/runtime/internal';

/** The part of a source map that is used; positions are 0-based. */
export interface SourceMapLookup {
  findEntry(line: number, column: number): object;
}

/** A character that is not a base64 digit or a separator, or a number of more than six digits. */
const INVALID = /[^A-Za-z0-9+/,;]|[g-z0-9+/]{6}/;
/** The characters of the mappings that one step decodes, in about a millisecond. */
const STEP_CHARACTERS = 8_192;
/** An entry has a generated column, and the indexes of its source, its original line and its name. */
const FIELDS = 4;
const NONE = -1;

/** The parts of a source map (revision 3) that are used here. */
interface RawSourceMap {
  readonly version: number;
  readonly sources: readonly (string | null)[];
  readonly names?: readonly string[];
  readonly sourceRoot?: string;
  readonly mappings: string;
}

export interface DecodedMap {
  readonly sources: readonly string[];
  readonly names: readonly string[];
  /** Index of the first entry of each generated line, followed by the total number of entries. */
  readonly starts: readonly number[];
  readonly entries: Int32Array;
}

/** A source map that takes only a few bytes per entry, because a bundle has a hundred thousand of them. */
export class SourceMap implements SourceMapLookup {
  readonly #map: DecodedMap;

  /** @param url - URL of the map; sources are relative to it. @throws an `Error` if the text is not a source map */
  constructor(map: string | DecodedMap, url: string) {
    this.#map = typeof map === 'string' ? runSync(decodeMap(map, url)) : map;
  }

  /** The entry at a 0-based position or the last one before it, possibly in an earlier line; empty if there is none. */
  findEntry(line: number, column: number): object {
    const { starts, entries, sources, names } = this.#map;
    let generatedLine = Math.min(line, starts.length - 2);
    if (generatedLine < 0) return {};
    let low = starts[generatedLine] ?? 0;
    let high = starts[generatedLine + 1] ?? 0;
    // Finds the first entry after the position.
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((entries[middle * FIELDS] ?? 0) <= column) low = middle + 1;
      else high = middle;
    }
    if (low === 0) return {};
    const [generatedColumn, source = NONE, originalLine, name = NONE] = entries.subarray(
      (low - 1) * FIELDS,
      low * FIELDS,
    );
    const originalSource = sources[source];
    if (originalSource === undefined) return {};
    while ((starts[generatedLine] ?? 0) >= low) generatedLine -= 1;
    const entry = { generatedLine, generatedColumn, originalSource, originalLine };
    return name === NONE ? entry : { ...entry, name: names[name] };
  }
}

/**
 * Decodes a piece at a time into a typed array. The library's arrays for a whole map take eight times the memory.
 * @throws an `Error` if the text is not a source map
 */
export function* decodeMap(text: string, url: string): Steps<DecodedMap> {
  const { version, sources: paths, names = [], sourceRoot = '', mappings } = JSON.parse(text) as RawSourceMap;
  if (version !== 3 || !Array.isArray(paths) || typeof mappings !== 'string') {
    throw new Error('not a source map of revision 3');
  }
  yield;
  const base = new URL(sourceRoot === '' || sourceRoot.endsWith('/') ? sourceRoot : `${sourceRoot}/`, url);
  const sources = paths.map((path: string | null) => new URL(path ?? '', base).href);
  const starts = [0];
  const pieces: Int32Array[] = [];
  let count = 0;
  let sums = { column: 0, source: 0, line: 0, name: 0 };
  for (let from = 0, to = 0; from < mappings.length; from = to) {
    yield;
    to = Math.min(from + STEP_CHARACTERS, mappings.length);
    while (to < mappings.length && mappings[to] !== ',' && mappings[to] !== ';') to += 1;
    const piece = mappings.slice(mappings[from] === ',' ? from + 1 : from, to);
    if (INVALID.test(piece)) throw new Error(`invalid mappings at ${from + piece.search(INVALID)}`);
    // The fields are deltas that continue in the next piece. The appended segment of zeros yields their sums.
    const lines = decode(`${piece};AAAAA`);
    const [, source = 0, line = 0, , name = 0] = lines.pop()?.[0] ?? [];
    const fields: number[] = [];
    for (const [at, segments] of lines.entries()) {
      if (at > 0) starts.push(count);
      for (const segment of segments) {
        fields.push(
          (at === 0 ? sums.column : 0) + segment[0],
          segment.length === 1 ? NONE : sums.source + segment[1],
          sums.line + (segment[2] ?? 0),
          segment.length === 5 ? sums.name + segment[4] : NONE,
        );
      }
      count += segments.length;
    }
    pieces.push(Int32Array.from(fields));
    const column = lines.at(-1)?.length === 0 ? 0 : (fields.at(-FIELDS) ?? 0);
    sums = { column, source: sums.source + source, line: sums.line + line, name: sums.name + name };
  }
  const entries = new Int32Array(count * FIELDS);
  let offset = 0;
  for (const piece of pieces) {
    entries.set(piece, offset);
    offset += piece.length;
  }
  return { sources, names, starts: [...starts, count], entries };
}
