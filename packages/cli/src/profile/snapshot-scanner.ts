/** Fills the start of the buffer. @returns the number of bytes, which is 0 at the end */
export type ReadBytes = (buffer: Buffer) => number;

const [ZERO, NINE, QUOTE, BACKSLASH, CLOSING_BRACKET] = [48, 57, 34, 92, 93];
const START = '{"snapshot":';
const MAX_HEAD_BYTES = 65_536;
const MAX_NAME_BYTES = 60;

/** Reads the JSON of a heap snapshot in one pass, because it can be larger than any string or buffer. */
export class SnapshotScanner {
  readonly #read: ReadBytes;
  readonly #buffer = Buffer.alloc(65_536);
  #length = 0;
  #position = 0;

  constructor(read: ReadBytes) {
    this.#read = read;
  }

  /** Reads up to the first node. @returns a JSON object with everything before it */
  readHead(): string {
    let head = '';
    while (!head.endsWith('"nodes":[')) {
      head += String.fromCharCode(this.#next());
      if (head.length > MAX_HEAD_BYTES || (head.length <= START.length && !START.startsWith(head))) {
        throw new Error('it is not a heap snapshot as V8 writes them; "steppe profile snapshot" takes one');
      }
    }
    return `${head}]}`;
  }

  /** @param text - has no repetition of its start, except for a quote */
  skipPast(text: string): void {
    for (let matched = 0; matched < text.length; ) {
      const byte = this.#next();
      matched = byte === text.charCodeAt(matched) ? matched + 1 : Number(byte === QUOTE);
    }
  }

  /** Reads the rest of an array that has one number for each field of each row, and keeps the wanted columns. */
  readTable<Field extends string, Column extends Float64Array | Uint32Array>(
    fields: readonly string[],
    wanted: readonly Field[],
    createColumn: () => Column,
  ): Record<Field, Column> {
    const table = new Map<string, Column>(wanted.map((field) => [field, createColumn()]));
    const columns = fields.map((field) => table.get(field));
    let [row, field, value] = [0, 0, -1];
    for (let byte = 0; byte !== CLOSING_BRACKET; ) {
      byte = this.#next();
      if (byte >= ZERO && byte <= NINE) value = Math.max(0, value) * 10 + byte - ZERO;
      else if (value >= 0) {
        const column = columns[field];
        if (column !== undefined) column[row] = value;
        value = -1;
        field = (field + 1) % fields.length;
        if (field === 0) row += 1;
      }
    }
    if (field !== 0 || [...table.values()].some(({ length }) => length !== row)) {
      throw new Error('it is damaged: its content does not match its head');
    }
    // oxlint-disable-next-line steppe-imports/api-types -- the table has a column for each wanted field, and is no reply of the API
    return Object.fromEntries(table) as Record<Field, Column>;
  }

  /**
   * Reads the rest of an array of strings. Wanted ones are shortened and keep their escapes; the others are empty.
   * @param onLength - gets the length in bytes of each string
   */
  readStrings(isWanted: (index: number) => boolean, onLength: (index: number, bytes: number) => void): string[] {
    const strings: string[] = [];
    const start = Buffer.alloc(MAX_NAME_BYTES);
    for (let between = this.#next(); between !== CLOSING_BRACKET; between = this.#next()) {
      if (between !== QUOTE) continue;
      let length = 0;
      for (let byte = this.#next(), isEscaped = false; isEscaped || byte !== QUOTE; byte = this.#next()) {
        isEscaped = !isEscaped && byte === BACKSLASH;
        if (length < MAX_NAME_BYTES) start[length] = byte;
        length += 1;
      }
      onLength(strings.length, length);
      strings.push(isWanted(strings.length) ? start.toString('utf8', 0, Math.min(length, MAX_NAME_BYTES)) : '');
    }
    return strings;
  }

  #next(): number {
    if (this.#position === this.#length) {
      this.#length = this.#read(this.#buffer);
      this.#position = 0;
      if (this.#length === 0) throw new Error('it ends too early for a whole heap snapshot');
    }
    this.#position += 1;
    return this.#buffer[this.#position - 1] ?? 0;
  }
}
