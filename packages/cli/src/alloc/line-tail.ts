const NEWLINE = 0x0a;

/** Buffers the last lines of a stream until it is opened, then passes everything through. */
export class LineTail {
  readonly #count: number;
  #held = Buffer.alloc(0);
  #isOpen = false;

  /** @param count - number of lines; text after the last line break counts as a line */
  constructor(count: number) {
    this.#count = count;
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** @returns the bytes to print now */
  push(bytes: Uint8Array): Buffer {
    if (this.#isOpen) return Buffer.from(bytes);
    this.#held = Buffer.concat([this.#held, bytes]);
    this.#held = this.#held.subarray(this.#start());
    return Buffer.alloc(0);
  }

  /** Returns the kept lines, and passes on everything from now on. */
  open(): Buffer {
    this.#isOpen = true;
    const held = this.#held;
    this.#held = Buffer.alloc(0);
    return held;
  }

  /** Offset of the first kept line. */
  #start(): number {
    // A trailing line break does not start another line.
    let at = this.#held.length - 1;
    for (let lines = 0; lines < this.#count; lines += 1) {
      if (at <= 0) return 0;
      at = this.#held.lastIndexOf(NEWLINE, at - 1);
      if (at === -1) return 0;
    }
    return at + 1;
  }
}
