import { findSourceMap } from 'node:module';
import { fileURLToPath } from 'node:url';

/** A position in the source code. */
export interface SourcePosition {
  /** Absolute path, of the TypeScript source if a source map is loaded. */
  readonly file: string;
  /** 1-based. */
  readonly line: number;
}

/** The part of a source map that is used: maps 0-based positions to 0-based positions and a URL or path. */
interface SourceMapLookup {
  findEntry(line: number, column: number): object;
}

/** The loggers of an agent that pass records on, whose callers are the ones of interest. */
const FORWARDING =
  /[/\\](?:process[/\\]extension-log|loading[/\\]forwarding-logger|logger[/\\]rate-limited-logger)\.[jt]s$/;
const FORWARDING_FRAMES = 3;

export type FindSourceMap = (file: string) => SourceMapLookup | undefined;

/**
 * The caller of a log method. Capturing it keeps a few raw stack frames, which takes microseconds. File and line are resolved,
 * and mapped to the source, only when they are printed.
 */
export class CallSite {
  readonly #holder: { readonly stack?: unknown };
  readonly #frame: number;
  readonly #findSourceMap: FindSourceMap;
  #position: SourcePosition | undefined;
  #resolved = false;

  private constructor(holder: object, frame: number, find: FindSourceMap) {
    this.#holder = holder;
    this.#frame = frame;
    this.#findSourceMap = find;
  }

  /** @param depth - number of frames to skip: 0 is the function that calls this one */
  static capture(depth: number, find: FindSourceMap = findSourceMap): CallSite {
    const holder = {};
    const limit = Error.stackTraceLimit;
    // The first frame on the stack is this function.
    Error.stackTraceLimit = depth + 2 + FORWARDING_FRAMES;
    Error.captureStackTrace(holder);
    Error.stackTraceLimit = limit;
    return new CallSite(holder, depth + 1, find);
  }

  /** Creates a call site from a known position. */
  static at(position: SourcePosition): CallSite {
    const site = new CallSite({}, 0, () => undefined);
    site.#position = position;
    site.#resolved = true;
    return site;
  }

  /** `undefined` for a caller without a file, such as evaluated code. */
  get position(): SourcePosition | undefined {
    if (!this.#resolved) {
      this.#resolved = true;
      this.#position = this.#resolve();
    }
    return this.#position;
  }

  #resolve(): SourcePosition | undefined {
    for (const frame of rawFrames(this.#holder)?.slice(this.#frame) ?? []) {
      const position = this.#positionOf(frame);
      if (position === undefined || !FORWARDING.test(position.file)) return position;
    }
    return undefined;
  }

  #positionOf(frame: NodeJS.CallSite): SourcePosition | undefined {
    const name = frame.getFileName();
    const line = frame.getLineNumber();
    if (!name || !line) return undefined;
    const file = pathOf(name);
    const entry = this.#findSourceMap(name)?.findEntry(line - 1, (frame.getColumnNumber() ?? 1) - 1);
    if (entry !== undefined && 'originalSource' in entry && 'originalLine' in entry) {
      return { file: pathOf(String(entry.originalSource)), line: Number(entry.originalLine) + 1 };
    }
    return { file, line };
  }
}

/** V8 formats a stack on first access. This temporarily replaces its formatter to get the raw frames. */
function rawFrames(holder: { readonly stack?: unknown }): readonly NodeJS.CallSite[] | undefined {
  const formatter: unknown = Reflect.get(Error, 'prepareStackTrace');
  Error.prepareStackTrace = (_error, frames) => frames;
  try {
    return holder.stack as readonly NodeJS.CallSite[] | undefined;
  } finally {
    Reflect.set(Error, 'prepareStackTrace', formatter);
  }
}

const pathOf = (source: string): string => (source.startsWith('file:') ? fileURLToPath(source) : source);
