const LINE_ENDS = new Set([0x0a, 0x0d]);
const DOT = 0x2e;

/**
 * Looks for the way out in what a user types, as in SSH: the escape character and a dot at the beginning of a line. Twice
 * the escape character stands for itself.
 */
export class EscapeFilter {
  readonly #escape: number | undefined;
  #atLineStart = true;
  #isEscaped = false;

  /** @param escape - a character; empty for none */
  constructor(escape: string) {
    this.#escape = escape === '' ? undefined : escape.charCodeAt(0);
  }

  /** @returns what to pass on, and whether the user wants to leave */
  push(typed: Uint8Array): { readonly data: Buffer; readonly isLeaving: boolean } {
    const passed: number[] = [];
    for (const key of typed) {
      if (this.#isEscaped) {
        this.#isEscaped = false;
        if (key === DOT) return { data: Buffer.from(passed), isLeaving: true };
        if (key !== this.#escape) passed.push(this.#escape ?? 0);
      } else if (this.#atLineStart && key === this.#escape) {
        this.#isEscaped = true;
        continue;
      }
      passed.push(key);
      this.#atLineStart = LINE_ENDS.has(key);
    }
    return { data: Buffer.from(passed), isLeaving: false };
  }
}
