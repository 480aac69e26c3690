interface Position {
  /** Number of the file, which each rotation increases. */
  readonly file: number;
  readonly offset: number;
}

export interface Chunk extends Position {
  readonly bytes: Uint8Array;
}

/** Reads the last bytes of a log. */
export type ReadEnd = (bytes: number) => Promise<readonly Chunk[]>;

export interface Output {
  readonly text: string;
  /** Whether output may be missing between the previous text and this one. */
  readonly hasGap: boolean;
}

const MIN_WINDOW = 512;
const MAX_WINDOW = 512 * 1_024;
const NEWLINE = 0x0a;

const compare = (a: Position, b: Position): number => a.file - b.file || a.offset - b.offset;
const endOf = ({ file, offset, bytes }: Chunk): Position => ({ file, offset: offset + bytes.length });
const sizeOf = (chunks: readonly Chunk[]): number => chunks.reduce((sum, { bytes }) => sum + bytes.length, 0);

const after = (position: Position, chunks: readonly Chunk[]): readonly Uint8Array[] =>
  chunks
    .filter(({ file }) => file >= position.file)
    .map(({ file, offset, bytes }) =>
      file === position.file ? bytes.subarray(Math.max(0, position.offset - offset)) : bytes,
    );

/** Skips the rest of a line whose beginning was not read; of an endless line, only the rest of a character. */
function fromLineStart([first, ...others]: readonly Chunk[]): readonly Uint8Array[] {
  if (first === undefined) return [];
  const { offset, bytes } = first;
  const newline = bytes.subarray(0, -1).indexOf(NEWLINE);
  const start = offset === 0 ? 0 : newline === -1 ? bytes.findIndex((byte) => byte >> 6 !== 0b10) : newline + 1;
  return [bytes.subarray(start === -1 ? bytes.length : start), ...others.map((chunk) => chunk.bytes)];
}

/**
 * Follows a log with short requests. Offsets from the start shift when rotation deletes a file, so it reads a window at the
 * end, and drops what it has seen.
 */
export class LogCursor {
  #position: Position | undefined;
  #window: number;
  #decoder = new TextDecoder();

  /** @param backlog - bytes that the first read returns at most */
  constructor(backlog: number) {
    this.#window = backlog;
  }

  /** The output since the last call. A failed read changes nothing. */
  async advance(readEnd: ReadEnd): Promise<Output> {
    const position = this.#position;
    const reaches = ([first]: readonly Chunk[]): boolean =>
      position === undefined || first === undefined || compare(first, position) <= 0;
    let window = this.#window;
    let chunks = await readEnd(window);
    while (!reaches(chunks) && sizeOf(chunks) >= window && window < MAX_WINDOW) {
      window = Math.min(MAX_WINDOW, window * 16);
      chunks = await readEnd(window);
    }
    const last = chunks.at(-1);
    if (last === undefined) {
      this.#position ??= { file: 0, offset: 0 };
      return { text: '', hasGap: false };
    }
    // A log that ends before the position has been truncated.
    const continues = position !== undefined && reaches(chunks) && compare(endOf(last), position) >= 0;
    if (!continues) this.#decoder = new TextDecoder();
    const parts = continues ? after(position, chunks) : fromLineStart(chunks);
    const text = parts.map((bytes) => this.#decoder.decode(bytes, { stream: true })).join('');
    this.#position = endOf(last);
    this.#window = Math.min(MAX_WINDOW, MIN_WINDOW + (position === undefined ? 0 : 2 * text.length));
    return { text, hasGap: position !== undefined && !continues };
  }
}
