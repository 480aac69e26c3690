import { findSourceMap } from 'node:module';
import { fileURLToPath } from 'node:url';
import { SourceMapFiles } from './source-map-files.js';
import type { SourceMapLookup } from './source-map.js';
import type { Frame } from './stack-profile.js';

/** A function as V8 reports it: the 0-based line and column of its start, or -1 for native code. */
export interface CallFrame {
  readonly functionName: string;
  readonly url: string;
  readonly lineNumber: number;
  readonly columnNumber: number;
}

export interface SourcePositionsOptions {
  /** Path prefix to remove from file names, normally the installation path; default none. */
  readonly installPrefix?: string;
  /**
   * Default: the source maps that Node.js keeps if it is started with `--enable-source-maps`, otherwise the file
   * `<script>.map` beside a script.
   */
  readonly findSourceMap?: (url: string) => SourceMapLookup | undefined;
}

interface MapEntry {
  readonly generatedLine: number;
  readonly originalSource: string;
  readonly originalLine: number;
}

/**
 * Maps V8's positions to positions in the sources: TypeScript if there is a source map, paths instead of URLs, and 1-based
 * lines.
 */
export class SourcePositions {
  readonly #installPrefix: string;
  readonly #findSourceMap: (url: string) => SourceMapLookup | undefined;

  constructor(options: SourcePositionsOptions = {}) {
    this.#installPrefix = options.installPrefix ?? '';
    this.#findSourceMap = options.findSourceMap ?? anySourceMap();
  }

  /** The first line of a function. */
  frameOf(callFrame: CallFrame): Frame {
    const functionName = callFrame.functionName || '(anonymous)';
    const { url, lineNumber, columnNumber } = callFrame;
    if (url === '') return { functionName, file: '', line: 0 };
    const entry = this.#entry(url, lineNumber, columnNumber);
    return { functionName, ...(entry ?? { file: this.#pathOf(url), line: lineNumber + 1 }) };
  }

  /**
   * A position within a function. V8 also reports lines of functions inlined from other scripts; a line that cannot belong
   * to this function is replaced by the function's first line.
   * @param line - 1-based line of the loaded script
   */
  frameAt(callFrame: CallFrame, line: number): Frame {
    const { url } = callFrame;
    const beginning = this.frameOf(callFrame);
    // The column is unknown. An entry on an earlier line means that this line has no entry at its start.
    const entry = this.#entry(url, line - 1, 0, true) ?? this.#entry(url, line - 1, Number.MAX_SAFE_INTEGER);
    const place = entry ?? { file: this.#pathOf(url), line };
    const isWithin = place.file === beginning.file && place.line >= beginning.line;
    return isWithin ? { functionName: beginning.functionName, ...place } : beginning;
  }

  #entry(url: string, line: number, column: number, sameLine = false): { file: string; line: number } | undefined {
    const entry = this.#findSourceMap(url)?.findEntry(line, column);
    if (!isMapEntry(entry) || (sameLine && entry.generatedLine !== line)) return undefined;
    return { file: this.#pathOf(entry.originalSource), line: entry.originalLine + 1 };
  }

  #pathOf(url: string): string {
    let path = url;
    if (url.startsWith('file:')) {
      try {
        path = fileURLToPath(url);
      } catch {
        // Not a path on this machine, so the URL is kept.
      }
    }
    return path.startsWith(this.#installPrefix) ? path.slice(this.#installPrefix.length) : path;
  }
}

/** Finds the maps that Node.js has loaded, and reads the others from their files. */
export function anySourceMap(): (url: string) => SourceMapLookup | undefined {
  const files = new SourceMapFiles();
  return (url) => findSourceMap(url) ?? files.find(url);
}

function isMapEntry(entry: object | undefined): entry is MapEntry {
  return entry !== undefined && 'originalSource' in entry && 'originalLine' in entry && 'generatedLine' in entry;
}
