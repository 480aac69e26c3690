/** A component of a list's cache key. */
export type KeyPart = string | number | boolean | undefined;

/** Builds collision-free cache keys, faster than `JSON.stringify`. */
export class ListKeys {
  #parts: readonly KeyPart[] = [];
  #key = '';

  /** Most requests repeat the previous one, and comparing the parts is cheaper than composing and hashing a key. */
  of(parts: readonly KeyPart[]): string {
    if (parts.length === this.#parts.length && parts.every((part, i) => part === this.#parts[i])) return this.#key;
    this.#parts = parts;
    this.#key = '';
    // Length-prefix strings so that keys cannot collide.
    for (const part of parts) this.#key += typeof part === 'string' ? `${part.length}:${part}` : `${part};`;
    return this.#key;
  }
}
