/** A parsed JSON text. `null` is parsed as `undefined`. */
export interface Interned<T> {
  readonly text: string;
  readonly value: T | undefined;
}

/** Parses equal JSON texts into one shared value, and keeps it while it has users. */
export class InternedJson<T> {
  readonly #entries = new Map<string, Interned<T> & { users: number }>();

  take(text: string): Interned<T> {
    let entry = this.#entries.get(text);
    if (entry === undefined) {
      entry = { text, value: (JSON.parse(text) as T | null) ?? undefined, users: 0 };
      this.#entries.set(text, entry);
    }
    entry.users += 1;
    return entry;
  }

  release({ text }: Interned<T>): void {
    const entry = this.#entries.get(text);
    if (entry === undefined) return;
    entry.users -= 1;
    if (entry.users === 0) this.#entries.delete(text);
  }
}
