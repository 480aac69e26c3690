/** Stands for a value that would take seconds to print, or exhaust the memory. */
export const TOO_LARGE = '[too large]';
export const TOO_DEEP = '[too deep]';

/** Parsers such as that of jq refuse a whole line beyond 128 levels of objects. */
const MAX_DEPTH = 100;
const MAX_SIZE = 32 * 1024 * 1024;
/** What each member counts besides its text. */
const MEMBER_SIZE = 16;

/** Bounds the printing of one field, whose value may contain itself or have no end. */
export class ValueWalk {
  readonly #path: object[] = [];
  /** Objects that lead into a cycle are printed once, because the paths through a graph grow exponentially. */
  #cyclic: Set<object> | undefined;
  #size = 0;

  get depth(): number {
    return this.#path.length;
  }

  get isTooLarge(): boolean {
    return this.#size > MAX_SIZE;
  }

  /** Counts members and characters. @returns whether they fit */
  count(members: number, characters = 0): boolean {
    this.#size += members * MEMBER_SIZE + characters;
    return !this.isTooLarge;
  }

  /** @returns what to print in place of the object; otherwise the caller must {@link leave} it */
  enter(value: object): string | undefined {
    if (this.isTooLarge) return TOO_LARGE;
    if (this.#path.length >= MAX_DEPTH) return TOO_DEEP;
    if (this.#path.includes(value) || this.#cyclic?.has(value) === true) {
      for (const each of this.#path) (this.#cyclic ??= new Set()).add(each);
      return '[circular]';
    }
    this.#path.push(value);
    return undefined;
  }

  leave(): void {
    this.#path.pop();
  }
}
