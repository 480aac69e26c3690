import { decode } from '@jridgewell/sourcemap-codec';

/** The part of a source map that is used; positions are 0-based. */
export interface SourceMapLookup {
  findEntry(line: number, column: number): object;
}

/** A character that is not a base64 digit or a separator, or a number of more than six digits. */
const INVALID = /[^A-Za-z0-9+/,;]|[g-z0-9+/]{6}/;
const NO_SOURCE = -1;

/** The parts of a source map (revision 3) that are used here. */
interface RawSourceMap {
  readonly version: number;
  readonly sources: readonly (string | null)[];
  readonly sourceRoot?: string;
  readonly mappings: string;
}

/** The decoded entries. */
interface Entries {
  /** Index of the first entry of each generated line, followed by the total number of entries. */
  readonly starts: readonly number[];
  readonly columns: Int32Array;
  readonly sources: Int32Array;
  readonly lines: Int32Array;
}

/** A source map without names that takes only a few bytes per entry, because a bundle has a hundred thousand of them. */
export class SourceMap implements SourceMapLookup {
  readonly #sources: readonly string[];
  readonly #entries: Entries;

  /** @param url - URL of the map; sources are relative to it. @throws an `Error` if the text is not a source map */
  constructor(text: string, url: string) {
    const map = JSON.parse(text) as RawSourceMap;
    if (map.version !== 3 || !Array.isArray(map.sources) || typeof map.mappings !== 'string') {
      throw new Error('not a source map of revision 3');
    }
    const base = new URL(map.sourceRoot ?? '', url);
    this.#sources = map.sources.map((source) => new URL(source ?? '', base).href);
    this.#entries = decodeEntries(map.mappings);
  }

  /** The entry at a 0-based position or the last one before it, possibly in an earlier line; empty if there is none. */
  findEntry(line: number, column: number): object {
    const { starts, columns, sources, lines } = this.#entries;
    let generatedLine = Math.min(line, starts.length - 2);
    if (generatedLine < 0) return {};
    let low = starts[generatedLine] ?? 0;
    let high = starts[generatedLine + 1] ?? 0;
    // Finds the first entry after the position.
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((columns[middle] ?? 0) <= column) low = middle + 1;
      else high = middle;
    }
    const index = low - 1;
    const originalSource = this.#sources[sources[index] ?? NO_SOURCE];
    if (originalSource === undefined) return {};
    while ((starts[generatedLine] ?? 0) > index) generatedLine -= 1;
    return { generatedLine, originalSource, originalLine: lines[index] };
  }
}

/**
 * Decodes one line at a time into typed arrays. The library's arrays for a whole map take eight times the memory.
 * @throws an `Error` for an invalid base64 digit or a number that is too large
 */
function decodeEntries(mappings: string): Entries {
  const invalidAt = mappings.search(INVALID);
  if (invalidAt !== -1) throw new Error(`invalid mappings at ${invalidAt}`);
  const encodedLines = mappings.split(';');
  let capacity = encodedLines.length;
  for (let at = mappings.indexOf(','); at !== -1; at = mappings.indexOf(',', at + 1)) capacity += 1;
  const entries = {
    starts: [0],
    columns: new Int32Array(capacity),
    sources: new Int32Array(capacity),
    lines: new Int32Array(capacity),
  };
  let count = 0;
  let baseSource = 0;
  let baseLine = 0;
  for (const encoded of encodedLines) {
    // Sources and lines are deltas that continue across lines. The appended segment of zeros yields their sums.
    const [segments = [], sums] = decode(`${encoded};AAAA`);
    for (const segment of segments) {
      entries.columns[count] = segment[0];
      entries.sources[count] = segment.length === 1 ? NO_SOURCE : baseSource + segment[1];
      entries.lines[count] = baseLine + (segment[2] ?? 0);
      count += 1;
    }
    baseSource += sums?.[0]?.[1] ?? 0;
    baseLine += sums?.[0]?.[2] ?? 0;
    entries.starts.push(count);
  }
  return entries;
}
