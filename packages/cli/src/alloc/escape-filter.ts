const LINE_ENDS = new Set([0x0a, 0x0d]);
const DOT = 0x2e;

/**
 * Detects the escape sequence in terminal input, as in SSH: the escape character and a dot at the start of a line. Doubling
 * the escape character sends it literally.
 */
export class EscapeFilter {
  readonly #escape: number | undefined;
  #atLineStart = true;
  #isEscaped = false;

  /** @param escape - a character; empty for none */
  constructor(escape: string) {
    this.#escape = escape === '' ? undefined : escape.charCodeAt(0);
  }

  /** @returns the bytes to forward, and whether the user wants to disconnect */
  push(typed: Uint8Array): { readonly data: Buffer; readonly isDisconnecting: boolean } {
    const passed: number[] = [];
    for (const key of typed) {
      if (this.#isEscaped) {
        this.#isEscaped = false;
        if (key === DOT) return { data: Buffer.from(passed), isDisconnecting: true };
        if (key !== this.#escape) passed.push(this.#escape ?? 0);
      } else if (this.#atLineStart && key === this.#escape) {
        this.#isEscaped = true;
        continue;
      }
      passed.push(key);
      this.#atLineStart = LINE_ENDS.has(key);
    }
    return { data: Buffer.from(passed), isDisconnecting: false };
  }
}
