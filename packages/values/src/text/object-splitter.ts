const [QUOTE, BACKSLASH, OPENING, CLOSING, SPACE] = [0x22, 0x5c, 0x7b, 0x7d, 0x20];
const MAX_SHOWN = 200;

/**
 * Splits a stream of UTF-8 into the JSON objects in it, between which agents write no line ends. It looks at each byte
 * at most once, so the size of the chunks does not matter.
 */
export class ObjectSplitter {
  readonly #decoder = new TextDecoder();
  /** The bytes after the last complete object. */
  #pieces: Uint8Array[] = [];
  #length = 0;
  #depth = 0;
  #isInString = false;
  /** Whether the last chunk has ended with the backslash of an escape. */
  #isEscaping = false;
  #isForeign = false;

  /** The number of bytes after the last complete object, without the white space before them. */
  get restLength(): number {
    return this.#length;
  }

  /** The beginning of those bytes. */
  get rest(): string {
    const start = this.#pieces.slice(0, MAX_SHOWN).map((piece) => piece.subarray(0, MAX_SHOWN));
    return this.#join(start).slice(0, MAX_SHOWN);
  }

  /** Whether the rest is something else than an object, such as the text of a late error. No object follows it. */
  get isForeign(): boolean {
    return this.#isForeign;
  }

  /** @returns the objects that these bytes complete */
  push(bytes: Uint8Array): string[] {
    const objects: string[] = [];
    let start = 0;
    for (let at = 0; at < bytes.length && !this.#isForeign; ) {
      if (this.#isInString) {
        at = this.#skipString(bytes, at);
        continue;
      }
      const byte = bytes[at] ?? 0;
      at += 1;
      if (byte === OPENING) this.#depth += 1;
      else if (this.#depth === 0 && byte <= SPACE) start = at;
      else if (this.#depth === 0) this.#isForeign = true;
      else if (byte === QUOTE) this.#isInString = true;
      else if (byte === CLOSING && (this.#depth -= 1) === 0) {
        objects.push(this.#join([...this.#pieces, bytes.subarray(start, at)]));
        [this.#pieces, this.#length, start] = [[], 0, at];
      }
    }
    // The bytes are copied, because the caller may use its buffer again.
    if (start < bytes.length) this.#pieces.push(Uint8Array.prototype.slice.call(bytes, start));
    this.#length += bytes.length - start;
    return objects;
  }

  /** @returns the position after the next quote, or the end of the bytes */
  #skipString(bytes: Uint8Array, from: number): number {
    const first = this.#isEscaping ? from + 1 : from;
    const quote = bytes.indexOf(QUOTE, first);
    const end = quote === -1 ? bytes.length : quote;
    let run = end;
    while (run > first && bytes[run - 1] === BACKSLASH) run -= 1;
    const isEscaped = (end - run) % 2 === 1;
    this.#isEscaping = isEscaped && quote === -1;
    this.#isInString = isEscaped || quote === -1;
    return end + 1;
  }

  /** Decodes the pieces in one call, which is several times faster than decoding a stream. */
  #join(pieces: readonly Uint8Array[]): string {
    if (pieces.length === 1) return this.#decoder.decode(pieces[0]);
    const whole = new Uint8Array(pieces.reduce((sum, { length }) => sum + length, 0));
    pieces.reduce((at, piece) => (whole.set(piece, at), at + piece.length), 0);
    return this.#decoder.decode(whole);
  }
}
