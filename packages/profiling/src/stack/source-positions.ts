import type { Steps } from '@steppe/runtime/internal';
import { findSourceMap } from 'node:module';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runInSlices } from './run-in-slices.js';
import { SourceMapFiles } from './source-map-files.js';
import type { SourceMapLookup } from './source-map.js';
import type { Frame } from './stack-profile.js';

/** A function as V8 reports it: the 0-based line and column of its start, or -1 for native code. */
export interface CallFrame {
  readonly functionName: string;
  readonly url: string;
  readonly lineNumber: number;
  readonly columnNumber: number;
  /** In a stack trace, the position above is that of the call, and this is the start of the function. */
  readonly start?: { readonly lineNumber: number; readonly columnNumber: number };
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
  readonly generatedColumn?: number;
  readonly name?: unknown;
}

/** What stands between a function's name and V8's position of it: nothing, as in `f(`, or `=`, `:` or ` = `. */
const NAME_GAPS = [0, 1, 3];
const KEYWORD_LENGTHS = ['function ', 'function* ', 'async function ', 'async function* '].map(({ length }) => length);
/** A column beyond this is in a minified script, whose lines do not tell functions apart. */
const MINIFIED_COLUMN = 500;
/** All users of a thread share the maps, which take megabytes. */
const FILES = new SourceMapFiles();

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

  /** The first line of a function, or the line of a call. An anonymous function is named by its file and first line. */
  frameOf(callFrame: CallFrame): Frame {
    const { url, start } = callFrame;
    // V8 can name an anonymous function after the properties of unrelated statements.
    const functionName = callFrame.functionName.includes('.#') ? '' : callFrame.functionName;
    if (url === '') return { functionName: functionName || '(anonymous)', file: '', line: 0 };
    const place = this.#placeOf(url, callFrame);
    if (functionName !== '') return { functionName: this.#originalName(callFrame) ?? functionName, ...place };
    const { file, line } = start === undefined ? place : this.#placeOf(url, start);
    const { columnNumber } = start ?? callFrame;
    const column = columnNumber > MINIFIED_COLUMN && file === this.#pathOf(url) ? `:${columnNumber + 1}` : '';
    return { functionName: `(anonymous ${basename(file)}:${line}${column})`, ...place };
  }

  /**
   * A position within a function. V8 also reports lines of functions inlined from other scripts; a line that cannot belong
   * to this function is replaced by the function's first line.
   * @param line - 1-based line of the loaded script
   */
  frameAt(callFrame: CallFrame, line: number): Frame {
    const { url } = callFrame;
    const beginning = this.frameOf(callFrame);
    // In a minified script, other functions share this line.
    if (line === callFrame.lineNumber + 1) return beginning;
    // The column is unknown. An entry on an earlier line means that this line has no entry at its start.
    const entry = this.#entry(url, line - 1, 0, true) ?? this.#entry(url, line - 1, Number.MAX_SAFE_INTEGER);
    const place = entry ?? { file: this.#pathOf(url), line };
    const isWithin = place.file === beginning.file && place.line >= beginning.line;
    return isWithin ? { functionName: beginning.functionName, ...place } : beginning;
  }

  #placeOf(url: string, { lineNumber, columnNumber }: NonNullable<CallFrame['start']>): { file: string; line: number } {
    return this.#entry(url, lineNumber, columnNumber) ?? { file: this.#pathOf(url), line: lineNumber + 1 };
  }

  /** The name that a bundler has changed. V8 places a function at its parameters, and a stack trace at its keyword. */
  #originalName({ functionName, url, start, ...position }: CallFrame): string | undefined {
    const map = this.#findSourceMap(url);
    const { lineNumber, columnNumber } = start ?? position;
    const entryUpTo = (column: number): MapEntry | undefined => {
      const entry = column < 0 ? undefined : map?.findEntry(lineNumber, column);
      return isMapEntry(entry) && entry.generatedLine === lineNumber ? entry : undefined;
    };
    const isEntry = (column: number): boolean => entryUpTo(column)?.generatedColumn === column;
    // A keyword is one token, whereas the parameters of an arrow function have entries of their own.
    const declared = (start === undefined ? [] : KEYWORD_LENGTHS)
      .map((length) => columnNumber + length)
      .find((column) => isEntry(column) && entryUpTo(column - 1)?.generatedColumn === columnNumber);
    const columns =
      declared === undefined ? NAME_GAPS.map((gap) => columnNumber - gap - functionName.length) : [declared];
    const names = columns.filter(isEntry).map((column) => entryUpTo(column)?.name);
    return names.find((name) => typeof name === 'string');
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
  return (url) => findSourceMap(url) ?? FILES.find(url);
}

/** Reads the source maps of these frames without blocking the event loop, as the first `frameOf` otherwise does. */
export function loadSourceMaps(callFrames: Iterable<Pick<CallFrame, 'url'>>): Promise<void> {
  return runInSlices(loadInSteps(new Set(Array.from(callFrames, ({ url }) => url))));
}

export function* loadInSteps(urls: Iterable<string>): Steps<void> {
  for (const url of urls) {
    yield* FILES.findInSteps(url);
    yield;
  }
}

function isMapEntry(entry: object | undefined): entry is MapEntry {
  return entry !== undefined && 'originalSource' in entry && 'originalLine' in entry && 'generatedLine' in entry;
}
